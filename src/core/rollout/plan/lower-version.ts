// Which changes of the revision are rollbacks.
import { compareRevisions } from '../spec/index.ts';

/**
 * Whether a change to `revision` is a rollback, which may ignore windows and freezes. Only versions such as `1-25-2` count.
 * `compareRevisions` also orders `canary` and `stable`, or `1-2` and `1-2-rc1`, which says nothing about their age.
 */
export function isLowerVersion(revision: string, than: string): boolean {
  const [left, right] = [revision, than].map((name) => /\d+(?:-\d+)+/.exec(name)?.[0]);
  return left !== undefined && right !== undefined && compareRevisions(left, right) < 0;
}
