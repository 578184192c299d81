// Warns if a rollback leaves the namespaces that moved last on their revision. A hand-over gives the lowest slots back, and after a bucket
// has had three revisions, these can be the ones that moved first.
import type { Problem } from '../../std/errors.ts';
import { compareRevisions, ownerOf, type Resolver, type Run } from '../spec/index.ts';
import type { BucketChange } from './buckets.ts';
import type { Side } from './side.ts';

type Resolved = Side & Pick<Resolver, 'ownership'>;

export function wayBackWarnings(changes: readonly BucketChange[], from: Resolved, to: Resolved): readonly Problem[] {
  return changes.flatMap(({ bucket, moved }) => {
    const back = moved.filter((each) => compareRevisions(each.from, each.to) > 0);
    if (back.length === 0) return [];
    const [before, after] = [runsOf(from, bucket), runsOf(to, bucket)];
    return back
      .filter((pair) => keepsLatest(pair, before, after))
      .map(({ from: newer, to: older }): Problem => {
        const message = `${bucket}: the namespaces that go back to ${older} are not those that moved to ${newer} last`;
        const hint = 'to take those back, restore the lock too, from the commit before the edits that you undo';
        return { code: 'other-way-back', severity: 'warning', message, hint };
      });
  });
}

function runsOf({ rollouts: { buckets, defaultBucket }, ownership }: Resolved, name: string): readonly Run[] {
  return ownership(buckets.find((each) => each.name === name) ?? defaultBucket).runs;
}

/** An upgrade takes the highest slots of the older revision, so the slot above those that it still has moved last. */
function keepsLatest(pair: BucketChange['moved'][number], before: readonly Run[], after: readonly Run[]): boolean {
  const latest = before.findLast(({ revision }) => revision === pair.to)?.to;
  return latest !== undefined && [before, after].every((runs) => ownerOf(runs, latest) === pair.from);
}
