// Finds the bucket that a new one replaces, so that its namespaces can keep their revisions when a pattern changes.
import { compareCodePoints } from '../../std/order.ts';
import type { Assignment, Bucket, Resolver } from '../spec/index.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

interface Edit {
  readonly from: Side | undefined;
  readonly to: Side;
  /** The resolver of `from`. */
  readonly before: Resolver | undefined;
}

/**
 * Maps the name of each new bucket to its former bucket. The candidates are the removed buckets and those that it was split off, and the one
 * that had most of its namespaces wins. If no namespaces are known, it is the only removed bucket with the same shares.
 * @param assignments those of the inventory after the edit
 */
export function renamedBuckets(
  { from, to, before }: Edit,
  assignments: Iterable<Assignment>,
): ReadonlyMap<string, Bucket> {
  if (from === undefined || before === undefined) return new Map();
  const [removed, added] = [onlyIn(from, to), onlyIn(to, from)];
  if (added.length === 0) return new Map();
  const members = Map.groupBy(assignments, bucketOf);
  const old = bucketsByName(from);
  const formerOf = (bucket: Bucket): Bucket | undefined => {
    const sources = members
      .get(bucket.name)
      ?.map(({ namespace }) => old.get(bucketOf(before.resolve(namespace)) ?? ''));
    if (sources === undefined) return withSameShares(bucket, removed, to);
    return mostFrequent(sources.flatMap((each) => each ?? []));
  };
  const renamed = new Map<string, Bucket>();
  for (const bucket of added) {
    const former = formerOf(bucket);
    if (former !== undefined) renamed.set(bucket.name, former);
  }
  return renamed;
}

/**
 * The renamed buckets for which a new lock would avoid moves. A bucket that the lock has already counts only if it replaces the only removed
 * one. Otherwise the lock may have chosen another former bucket, because it counts the namespaces of all its clusters.
 */
export function avoidableRenames(edit: Edit, assignments: Iterable<Assignment>): ReadonlyMap<string, Bucket> {
  const [only, other] = edit.from === undefined ? [] : onlyIn(edit.from, edit.to);
  const isCertain = ({ name }: Bucket): boolean => other === undefined && name === only?.name;
  const all = [...renamedBuckets(edit, assignments)];
  return new Map(all.filter(([name, former]) => edit.to.lock?.has(name) !== true || isCertain(former)));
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

function mostFrequent(buckets: readonly Bucket[]): Bucket | undefined {
  const groups = [...Map.groupBy(buckets, ({ name }) => name).values()];
  return groups.sort((a, b) => b.length - a.length || compareCodePoints(a[0]?.name ?? '', b[0]?.name ?? ''))[0]?.[0];
}
