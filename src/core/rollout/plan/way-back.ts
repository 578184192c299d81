// Warns if a rollback leaves the namespaces that moved last on their revision. A hand-over gives the lowest slots back, and after a bucket
// has had three revisions, these can be the ones that moved first.
import type { Problem } from '../../std/errors.ts';
import { compareRevisions, handOver, ownerOf, type Quota, type Resolver, type Run } from '../spec/index.ts';
import type { BucketChange } from './buckets.ts';
import type { Side } from './side.ts';

type Resolved = Side & Pick<Resolver, 'ownership'>;

interface Owners {
  readonly shares: Quota;
  readonly runs: readonly Run[];
}

export function wayBackWarnings(changes: readonly BucketChange[], from: Resolved, to: Resolved): readonly Problem[] {
  return changes.flatMap(({ bucket, moved }) => {
    const back = moved.filter((each) => compareRevisions(each.from, each.to) > 0);
    if (back.length === 0) return [];
    const [before, after] = [ownersOf(from, bucket), ownersOf(to, bucket)];
    // A restored lock differs from the hand-over, or leads to the old owners again.
    if (!leadsTo(before, after) || leadsTo(after, before)) return [];
    return back
      .filter((pair) => keepsLatest(pair, before.runs, after.runs))
      .map(({ from: newer, to: older }): Problem => {
        const message = `${bucket}: the namespaces that go back to ${older} are not those that moved to ${newer} last`;
        const hint = 'to take those back, restore the lock too, from the commit before the edits that you undo';
        return { code: 'other-way-back', severity: 'warning', message, hint };
      });
  });
}

function ownersOf({ rollouts: { buckets, defaultBucket }, ownership }: Resolved, name: string): Owners {
  const bucket = buckets.find((each) => each.name === name) ?? defaultBucket;
  return { shares: bucket.shares, runs: ownership(bucket).runs };
}

function leadsTo(start: Owners, end: Owners): boolean {
  const textOf = (runs: readonly Run[]): string => runs.map(({ revision, to }) => `${revision} ${to}`).join();
  return textOf(handOver(start.runs, end.shares)) === textOf(end.runs);
}

/** An upgrade takes the highest slots of the older revision. So the slots above its remaining ones moved last, and should go back first. */
function keepsLatest(pair: BucketChange['moved'][number], before: readonly Run[], after: readonly Run[]): boolean {
  const top = before.findLast(({ revision }) => revision === pair.to)?.to ?? 0;
  const returnsLower = before.some(
    (run) => run.revision === pair.from && run.from < top && ownerOf(after, run.from) === pair.to,
  );
  return returnsLower && after.some((run) => run.revision === pair.from && run.to > top);
}
