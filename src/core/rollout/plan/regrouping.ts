// Edits that can move namespaces although no slot changes its owner. Without an inventory, it is not known whether they do.
import type { Bucket, Resolver } from '../spec/index.ts';
import type { BucketChange } from './buckets.ts';
import { bucketOf } from './renamed.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

export function regroupsNamespaces(from: Side | undefined, to: Side, buckets: readonly BucketChange[]): boolean {
  if (from === undefined) return true;
  const excludedBy = ({ fleet }: Side) => new Set(fleet.exclude.map(({ text }) => text));
  return (
    buckets.some(({ change }) => change !== 'changed') ||
    from.fleet.salt !== to.fleet.salt ||
    hasOtherDefault(from, to) ||
    excludedBy(from).symmetricDifference(excludedBy(to)).size > 0 ||
    exactBuckets(from) !== exactBuckets(to)
  );
}

function hasOtherDefault(from: Side, to: Side): boolean {
  return from.rollouts.defaultBucket.name !== to.rollouts.defaultBucket.name;
}

/** Their names, with the namespaces that the lock has for them. */
function exactBuckets({ rollouts, lock }: Side): string {
  const exact = [...rollouts.buckets, rollouts.defaultBucket].filter(({ mode }) => mode === 'exact');
  return exact
    .map(({ name }) => JSON.stringify([name, Array.from(lock?.get(name)?.names ?? [], String).sort()]))
    .sort()
    .join();
}

export interface LikelyMove {
  /** After the edit. */
  readonly bucket: string;
  readonly from: string;
  readonly to: string;
}

/** The revisions between which such an edit probably moves namespaces. One name stands for all that a pattern matches. */
export function likelyMoves(from: Side & Resolver, to: Side & Resolver): readonly LikelyMove[] {
  const [old, present] = [bucketsByName(from), bucketsByName(to)];
  const isShuffled = from.fleet.salt !== to.fleet.salt;
  const counterpart = ({ name }: Bucket, side: Side & Resolver, buckets: typeof old): Bucket =>
    buckets.get(bucketOf(side.resolve(sampleOf(name))) ?? '') ?? side.rollouts.defaultBucket;
  const arriving = bucketsOf(to).flatMap((bucket) => {
    const same = old.get(bucket.name);
    return same?.mode !== bucket.mode || isShuffled ? between(same ?? counterpart(bucket, from, old), bucket) : [];
  });
  const removed = bucketsOf(from).filter(({ name }) => !present.has(name));
  const unmatched = hasOtherDefault(from, to) ? between(from.rollouts.defaultBucket, to.rollouts.defaultBucket) : [];
  return [...arriving, ...unmatched, ...removed.flatMap((bucket) => between(bucket, counterpart(bucket, to, present)))];
}

/** A name that the pattern probably matches: its first alternative, without operators. */
const sampleOf = (pattern: string): string => pattern.replace(/\|[^)]*|\.[*+]|[^a-z\d-]/g, '');

function between(old: Bucket, present: Bucket): readonly LikelyMove[] {
  return revisionsOf(old).flatMap((from) =>
    revisionsOf(present).flatMap((to) => (from === to ? [] : { bucket: present.name, from, to })),
  );
}

function revisionsOf({ shares }: Bucket): readonly string[] {
  return [...shares].flatMap(([revision, share]) => (share > 0 ? revision : []));
}
