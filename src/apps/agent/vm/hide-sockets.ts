// Keeps a trial away from the Unix sockets of the proxy that serves. A `Sidecar` resource can bind a listener to a path, and
// Envoy replaces the file there. The trial would get the machine's clients, and leave a dead socket behind.
import type { Host } from '../../../ports/host.ts';
import { mustRun } from './control-plane.ts';
import type { Folders } from './layout.ts';

/**
 * Covers `$0` with a folder into which the old entries are mounted. Sockets are left out. In a sticky folder such as
 * /tmp, files are left out too, because there can be thousands. The entries can disappear at any time.
 *
 * The owner of `$0` can replace it by a link at any time too. So root resolves that path once, and writes only into `$1`.
 * The owner can also replace an entry by a link, which `mount` follows. So the script unmounts it if `stat` shows another file.
 */
export const coverScript = `
[ -d "$0" ] || exit 0
mkdir -p "$1"
mount -t tmpfs -o mode=700 tmpfs "$1"
cd -P "$0"
for name in * .[!.]* ..?*; do
  if [ -L "$1/$name" ]; then continue
  elif [ -L "$name" ]; then ln -sT -- "$(readlink "./$name")" "$1/$name" || true; continue
  elif [ -d "$name" ]; then mkdir "$1/$name"
  elif [ -f "$name" ] && [ ! -k . ]; then touch "$1/$name"
  else continue
  fi
  mount --no-canonicalize --rbind "./$name" "$1/$name" || { [ ! -e "$name" ]; continue; }
  [ "$(stat -c %d:%i "./$name")" = "$(stat -c %d:%i "$1/$name")" ] || umount --lazy "$1/$name"
done
chown --reference=. "$1"
chmod --reference=. "$1"
mount --no-canonicalize --no-mtab --move "$1" .`;

/**
 * Runs in the trial's mount namespace.
 * @param listeners the answer of Envoy's `/listeners`: lines `NAME::ADDRESS`
 */
export async function hideSockets(host: Host, { run }: Folders, listeners: string): Promise<void> {
  const folders = Array.from(listeners.matchAll(/::(\/.*)\/[^/\n]+$/gm), ([, folder = '']) => folder);
  for (const folder of new Set(folders)) await mustRun(host, '/bin/sh', '-ec', coverScript, folder, `${run}/cover`);
}
