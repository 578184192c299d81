// Keeps reads inside the checkout that FAIRWAY_CHECKOUT names. A pull request can turn a file into a link to a secret of the CI job, such as the
// token in .git/config, and an error message would then quote it.
import { realpathSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { pathBelow, realPathBelow } from '../../adapters/node/path-below.ts';
import { UsageError } from '../../core/std/errors.ts';
import type { Io } from './io.ts';

/**
 * The absolute path to open for a path that the user or a file has named. Paths outside of the checkout come from the job, and are not checked.
 * A checked path has no links left, because a link can change its meaning before the file is opened, as /proc/PID does.
 * @param target where the path leads, if that differs from `resolve`, as with `link/..`
 * @throws UsageError if the path leads out of the checkout or into .git; the system's error if a checked path does not exist
 */
export function pathToRead(path: string, { cwd, env }: Pick<Io, 'cwd' | 'env'>, target = resolve(cwd, path)): string {
  const checkout = env['FAIRWAY_CHECKOUT'];
  if (!checkout) return target;
  const top = realTop(resolve(cwd, checkout));
  const tops = [top, resolve(cwd, checkout)];
  if (tops.every((folder) => pathBelow(folder, resolve(cwd, path)) === undefined)) return target;
  const inner = realPathBelow(top, realpathSync.native(target));
  if (inner !== undefined && !inner.toLowerCase().split(sep).includes('.git')) return join(top, inner);
  throw new UsageError(`cannot read ${path}: it leads out of the checkout or into .git`, {
    hint: 'replace the link with a copy of the file',
  });
}

function realTop(checkout: string): string {
  try {
    return realpathSync.native(checkout);
  } catch (cause) {
    throw new UsageError(`there is no folder ${checkout}`, { cause, hint: 'correct FAIRWAY_CHECKOUT' });
  }
}
