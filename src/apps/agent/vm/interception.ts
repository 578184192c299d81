// Replaces the interception rules of the machine with the script of a version.
import { artifactFiles } from '../../../core/vm/artifact/index.ts';
import type { Host } from '../../../ports/host.ts';
import { describeExit } from './describe-exit.ts';
import { type Folders, versionPath } from './layout.ts';
import { proxyEnvironment, type Running } from './running.ts';

/** iptables waits up to 30 s for its lock. */
const longestMs = 60_000;

/** Returns why the rules were not replaced. */
export function replaceRules(
  { clock, processes }: Host,
  folders: Folders,
  { revision, slot }: Pick<Running, 'revision' | 'slot'>,
): Promise<string | undefined> {
  const path = `${versionPath(folders, revision)}/${artifactFiles.intercept}`;
  const env = proxyEnvironment(folders, revision, slot);
  const { pid, ended } = processes.spawn({ path, args: [], env, user: undefined });
  return new Promise((resolve) => {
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
