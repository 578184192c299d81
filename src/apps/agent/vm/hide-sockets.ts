// Keeps a trial away from the Unix sockets of the proxy that serves. A `Sidecar` resource can bind a listener to a path, and
// Envoy replaces the file there. The trial would get the machine's clients, and leave a dead socket behind.
import type { Host } from '../../../ports/host.ts';
import { mustRun } from './control-plane.ts';

/**
 * Mounts an empty folder over `$0`, and mounts the old entries into it. Sockets are left out. In a sticky folder such as
 * /tmp, files are left out too, because there can be thousands. `.` is still the old folder, whose entries can disappear at any time.
 */
export const coverScript = `
cd -P "$0"
mount -t tmpfs -o "$(stat -c mode=%a,uid=%u,gid=%g .)" tmpfs "$PWD"
for name in * .[!.]*; do
  if [ -L "$name" ]; then cp -P "./$name" "$PWD" || true; continue
  elif [ -d "$name" ]; then mkdir "$PWD/$name"
  elif [ -f "$name" ] && [ ! -k . ]; then touch "$PWD/$name"
  else continue
  fi
  mount --no-canonicalize --rbind "./$name" "$PWD/$name" || [ ! -e "$name" ]
done`;

/**
 * Runs in the trial's mount namespace.
 * @param listeners the answer of Envoy's `/listeners`: lines `NAME::ADDRESS`
 */
export async function hideSockets(host: Host, listeners: string): Promise<void> {
  const folders = Array.from(listeners.matchAll(/::(\/.*)\/[^/\n]+$/gm), ([, folder = '']) => folder);
  for (const folder of new Set(folders)) await mustRun(host, '/bin/sh', '-ec', coverScript, folder);
}
