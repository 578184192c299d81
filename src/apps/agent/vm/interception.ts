// Replaces or removes the interception rules of the machine with the programs of a version.
import { artifactFiles } from '../../../core/vm/artifact/index.ts';
import type { Host } from '../../../ports/host.ts';
import { describeExit } from './describe-exit.ts';
import { type Folders, slotPath, versionPath } from './layout.ts';
import { proxyEnvironment, type Running } from './running.ts';

/** iptables waits up to 30 s for its lock. */
const longestMs = 60_000;

/**
 * A daemon that has restarted can have other settings than its running proxy. Rules for these, such as DNS capture, would send traffic to
 * ports on which that proxy does not listen. Older daemons have not recorded the environment.
 */
const withEnvironment = `[ -s "$1" ] || exec "$0"; exec env -i /bin/sh -c '. "$1"; exec "$0"' "$0" "$1"`;

/** Returns why the rules were not replaced. If the proxy is ready, they follow its settings. */
export function replaceRules(
  host: Host,
  folders: Folders,
  { revision, slot, isReady }: Pick<Running, 'revision' | 'slot'> & { readonly isReady: boolean },
): Promise<string | undefined> {
  const path = `${versionPath(folders, revision)}/${artifactFiles.intercept}`;
  const env = proxyEnvironment(folders, revision, slot);
  const args = ['-c', withEnvironment, path, isReady ? `${slotPath(folders, slot)}.env` : ''];
  return runShell(host, path, args, env);
}

/** With ISTIO_CUSTOM_IP_TABLES, the rules belong to the owner of the machine. */
const cleanUp = `[ ! -s "$1" ] || . "$1"; [ "$ISTIO_CUSTOM_IP_TABLES" = true ] || exec "$0" istio-iptables --cleanup-only`;

/** Returns why the rules were not removed. It uses the settings of the proxy in the slot. */
export function removeRules(
  host: Host,
  folders: Folders,
  { revision, slot }: Pick<Running, 'revision' | 'slot'>,
): Promise<string | undefined> {
  const path = `${versionPath(folders, revision)}/${artifactFiles.agent}`;
  return runShell(host, path, ['-c', cleanUp, path, `${slotPath(folders, slot)}.env`], {});
}

/** @param path the program that the shell starts, for messages */
function runShell({ clock, processes }: Host, path: string, args: readonly string[], env: Record<string, string>) {
  const { pid, ended } = processes.spawn({ path: '/bin/sh', args, env, user: undefined });
  return new Promise<string | undefined>((resolve) => {
    const cancel = clock.after(longestMs, () => {
      // The whole process group, so that no iptables changes the rules later.
      if (pid !== undefined) processes.kill(-pid, 'SIGKILL');
      resolve(`${path} did not end within ${longestMs / 1000} s`);
    });
    void ended.then((end) => {
      cancel();
      resolve(end.kind === 'code' && end.code === 0 ? undefined : describeExit(path, end));
    });
  });
}
