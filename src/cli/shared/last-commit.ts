// When a file was committed last.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { UsageError } from '../../core/std/errors.ts';
import { gitTop, safeFlags } from './git-top.ts';

/**
 * The committer date of the last commit that changed a file, in RFC 3339; '' if none did. A merged change has the date of the merge.
 * @param path absolute
 * @param folder any folder in the file's repository
 * @throws UsageError with `hint` if Git does not know it
 */
export function lastCommit(path: string, folder: string, hint: string): string {
  try {
    const cwd = gitTop(folder);
    const line = git(['log', '-1', '--first-parent', '--format=%cI %H', '--', ...withTarget(path, cwd)], cwd);
    const [time = '', commit = ''] = line.split(' ');
    if (!isBoundary(commit, cwd)) return time;
  } catch (cause) {
    throw new UsageError(`git cannot find out when ${path} was changed`, { cause, hint });
  }
  throw new UsageError(`the clone is too shallow to find out when ${path} was changed`, {
    hint: 'fetch the whole history: `git fetch --unshallow`, or fetch-depth: 0 of actions/checkout',
  });
}

/** Git follows no links. A link changes if it gets another target, or if its target changes. */
function withTarget(path: string, top: string): readonly string[] {
  if (!existsSync(path)) return [path];
  const [link, target] = [join(realpathSync(dirname(path)), basename(path)), realpathSync(path)];
  const inside = [link, target].filter((each) => each.startsWith(top + sep));
  return inside.length > 0 ? inside : [path];
}

function git(args: readonly string[], cwd: string): string {
  return execFileSync('git', [...safeFlags, '--literal-pathspecs', ...args], {
    cwd,
    encoding: 'utf8',
    stdio: ['ignore', 'pipe', 'pipe'],
  }).trim();
}

/** Whether a shallow clone ends at the commit. It then seems to have added every file. */
function isBoundary(commit: string, cwd: string): boolean {
  const file = resolve(cwd, git(['rev-parse', '--git-path', 'shallow'], cwd));
  return commit !== '' && existsSync(file) && readFileSync(file, 'utf8').split('\n').includes(commit);
}
