// An edit that removes or lowers the `proxyImage` of a revision that is still in use, as `git revert` of an upgrade does.
import type { Problem } from '../../std/errors.ts';
import type { Fleet } from '../fleet/index.ts';
import { isLowerVersion } from './lower-version.ts';
import { bucketsOf, type Side } from './side.ts';

/** The new fleet, with the former entry of each revision whose `proxyImage` was removed or whose shares shrank. Use it only for versions. */
export function withFormerRevisions(from: Side | undefined, to: Side): Fleet {
  const shareIn = (side: Side, name: string) =>
    bucketsOf(side).reduce((sum, { shares }) => sum + (shares.get(name) ?? 0), 0);
  const isLeft = (name: string): boolean => from !== undefined && shareIn(to, name) < shareIn(from, name);
  const present = [...(to.fleet.revisions ?? [])].filter(([, { proxyImage }]) => proxyImage !== undefined);
  const former = [...(from?.fleet.revisions ?? [])];
  const left = former.filter(([name, { proxyImage }]) => proxyImage !== undefined && isLeft(name));
  return { ...to.fleet, revisions: new Map([...former, ...present, ...left]) };
}

/**
 * The mover reads only the new fairway.yml, so it takes these rollbacks for upgrades.
 * @param both from `withFormerRevisions`
 */
export function removedVersions(
  changes: readonly { readonly from?: string; readonly to?: string }[],
  both: Fleet,
  after: Fleet,
  hasMachines: boolean,
): readonly Problem[] {
  if (after.mover.pace === 'off' && !hasMachines) return [];
  const pairs = new Map(changes.map(({ from = '', to = '' }) => [`${from} ${to}`, { from, to }]));
  const lost = [...pairs.values()].filter(
    ({ from, to }) => isLowerVersion(to, from, both) && !isLowerVersion(to, from, after),
  );
  return [...new Set(lost.map(({ from }) => from))].map((revision) => ({
    code: 'version-removed',
    severity: 'warning',
    message: `fairway.yml no longer shows that ${revision} is the newer revision, so the mover takes this rollback for an upgrade`,
    hint: `keep the proxyImage of both revisions until no workload uses ${revision}`,
  }));
}
