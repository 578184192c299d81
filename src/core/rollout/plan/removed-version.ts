// An edit that removes the `proxyImage` of a revision that is still in use, as `git revert` of an upgrade does.
import type { Problem } from '../../std/errors.ts';
import type { Fleet } from '../fleet/index.ts';
import { isLowerVersion } from './lower-version.ts';

/** `after`, with the former entry of each revision that has no `proxyImage` now. Use it only for versions. */
export function withFormerRevisions(before: Fleet | undefined, after: Fleet): Fleet {
  const present = [...(after.revisions ?? [])].filter(([, { proxyImage }]) => proxyImage !== undefined);
  return { ...after, revisions: new Map([...(before?.revisions ?? []), ...present]) };
}

/**
 * The mover reads only the new fairway.yml, so it takes these rollbacks for upgrades.
 * @param both from `withFormerRevisions`
 */
export function removedVersions(
  changes: readonly { readonly from?: string; readonly to?: string }[],
  both: Fleet,
  after: Fleet,
): readonly Problem[] {
  const pairs = new Map(changes.map(({ from = '', to = '' }) => [`${from} ${to}`, { from, to }]));
  const lost = [...pairs.values()].filter(
    ({ from, to }) => isLowerVersion(to, from, both) && !isLowerVersion(to, from, after),
  );
  return [...new Set(lost.map(({ from }) => from))].map((revision) => ({
    code: 'version-removed',
    severity: 'warning',
    message: `fairway.yml no longer shows that ${revision} is the newer revision, so this rollback waits for windows and freezes`,
    hint: `keep the proxyImage of both revisions until no workload uses ${revision}`,
  }));
}
