// How an edit changes the owners of each bucket's slots, independent of the inventory.
import { type Bucket, compareRevisions, ownerOf, type Resolver, type Run } from '../spec/index.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

export interface BucketChange {
  readonly bucket: string;
  readonly change: 'added' | 'removed' | 'changed';
  /** Slots, of 10,000, whose owner changes. Empty for an added or removed bucket, whose namespaces come from or go to other buckets. */
  readonly moved: readonly { readonly from: string; readonly to: string; readonly slots: number }[];
  /** How many of these moves the shares did not require. */
  readonly needless: number;
  /** Whether the lock contains the bucket. */
  readonly remembered: boolean;
}

/** The buckets that change, in the order of the new file, then the removed ones. */
export function bucketChanges(
  from: Side | undefined,
  before: Resolver | undefined,
  to: Side,
  after: Resolver,
): readonly BucketChange[] {
  const old = bucketsByName(from);
  const now = bucketsOf(to);
  const changes = now.flatMap((bucket): BucketChange[] => {
    const earlier = old.get(bucket.name);
    const { runs, remembered } = after.ownership(bucket);
    if (earlier === undefined || before === undefined)
      return [{ bucket: bucket.name, change: 'added', moved: [], needless: 0, remembered }];
    const moved = movedSlots(before.ownership(earlier).runs, runs);
    const needless = total(moved) - leastMoves(earlier, bucket);
    return moved.length === 0 ? [] : [{ bucket: bucket.name, change: 'changed', moved, needless, remembered }];
  });
  const names = new Set(now.map(({ name }) => name));
  const removed: BucketChange[] = Array.from(old.keys())
    .filter((name) => !names.has(name))
    .map((bucket) => ({ bucket, change: 'removed', moved: [], needless: 0, remembered: false }));
  return [...changes, ...removed];
}

/** Whether no more slots change their owner than the shares require. */
export function movesFewestSlots(
  before: readonly Run[],
  after: readonly Run[],
  earlier: Bucket,
  bucket: Bucket,
): boolean {
  return total(movedSlots(before, after)) === leastMoves(earlier, bucket);
}

/** The number of slots for each pair of old and new owner that differ. */
function movedSlots(before: readonly Run[], after: readonly Run[]): BucketChange['moved'] {
  const edges = [...new Set([...before, ...after].flatMap(({ from, to }) => [from, to]))].sort((a, b) => a - b);
  const moved = new Map<string, { from: string; to: string; slots: number }>();
  for (const [index, edge] of edges.slice(0, -1).entries()) {
    const [from = '', to = ''] = [ownerOf(before, edge), ownerOf(after, edge)];
    if (from === to) continue;
    const key = `${from} ${to}`;
    const slots = (moved.get(key)?.slots ?? 0) + (edges[index + 1] ?? edge) - edge;
    moved.set(key, { from, to, slots });
  }
  return [...moved.values()].sort((a, b) => compareRevisions(a.from, b.from) || compareRevisions(a.to, b.to));
}

function total(moved: BucketChange['moved']): number {
  return moved.reduce((sum, { slots }) => sum + slots, 0);
}

/** The least number of moves: the sum of all reductions. */
function leastMoves(before: Bucket, after: Bucket): number {
  return [...before.shares].reduce(
    (sum, [revision, share]) => sum + Math.max(0, share - (after.shares.get(revision) ?? 0)),
    0,
  );
}
