// Finds the bucket that a new one replaces, so that its namespaces can keep their revisions when a pattern changes.
import type { Assignment, Bucket, Resolver } from '../spec/index.ts';
import { bucketsOf, type Side } from './side.ts';

interface Edit {
  readonly from: Side | undefined;
  readonly to: Side;
  /** The resolver of `from`. */
  readonly before: Resolver | undefined;
}

/**
 * The former bucket of each new one, by the new name. That is the removed bucket that had most of its namespaces. If none are known,
 * it is the only removed bucket with the same shares.
 * @param assignments those of the inventory after the edit
 */
export function renamedBuckets(
  { from, to, before }: Edit,
  assignments: Iterable<Assignment>,
): ReadonlyMap<string, Bucket> {
  if (from === undefined || before === undefined) return new Map();
  const removed = onlyIn(from, to);
  if (removed.length === 0) return new Map();
  const members = Map.groupBy(assignments, bucketOf);
  return new Map(
    onlyIn(to, from).flatMap((bucket) => {
      const sources = members.get(bucket.name)?.map(({ namespace }) => bucketOf(before.resolve(namespace)));
      const former = sources === undefined ? withSameShares(bucket, removed, to) : mostFrequent(removed, sources);
      return former === undefined ? [] : [[bucket.name, former] as const];
    }),
  );
}

export function haveOtherShares(a: Bucket, b: Bucket): boolean {
  return [...b.shares].some(([revision, share]) => (a.shares.get(revision) ?? 0) !== share);
}

export function bucketOf(assignment: Assignment | undefined): string | undefined {
  return assignment?.kind === 'assigned' ? assignment.bucket : undefined;
}

function onlyIn(side: Side, other: Side): readonly Bucket[] {
  const names = new Set(bucketsOf(other).map(({ name }) => name));
  return bucketsOf(side).filter(({ name }) => !names.has(name));
}

function withSameShares(bucket: Bucket, removed: readonly Bucket[], { lock }: Side): Bucket | undefined {
  const [only, other] = removed.filter((each) => !haveOtherShares(each, bucket));
  return other === undefined && lock?.has(bucket.name) !== true ? only : undefined;
}

function mostFrequent(buckets: readonly Bucket[], names: readonly (string | undefined)[]): Bucket | undefined {
  const byName = Map.groupBy(names, (name) => name);
  const countOf = ({ name }: Bucket): number => byName.get(name)?.length ?? 0;
  return buckets.filter((each) => countOf(each) > 0).sort((a, b) => countOf(b) - countOf(a))[0];
}
