// Explains why a namespace uses its revision, and which changes of the shares would move it, for `fairway explain`.
import { ownerOf, type Run } from './hand-over.ts';
import type { Assigned, Assignment, Resolver } from './resolver.ts';
import type { Bucket, Rollouts } from './rollouts.ts';
import { compareRevisions } from './version-order.ts';

export interface Match {
  readonly bucket: string;
  readonly line: number;
  /** Code points of the pattern. */
  readonly length: number;
  readonly wins: boolean;
}

/** The namespace moves to `to` when its revision hands over at least `slots` slots to `to`. */
export interface Change {
  readonly to: string;
  readonly slots: number;
  /** The shares of both revisions after that, in slots of 10,000. */
  readonly shareFrom: number;
  readonly shareTo: number;
}

export interface Explanation {
  readonly assignment: Assignment;
  /** Patterns that match, longest first. Empty for the default bucket. */
  readonly matches: readonly Match[];
  /** The owners of the slots of its bucket; empty if it has no bucket. */
  readonly owners: readonly Run[];
  /** The changes that would move it. Empty for a name that the lock keeps. */
  readonly changes: readonly Change[];
}

export function explain(resolver: Resolver, rollouts: Rollouts, namespace: string): Explanation {
  const assignment = resolver.resolve(namespace);
  const won = assignment.kind === 'assigned' ? assignment.bucket : undefined;
  const matches = resolver.matching(namespace).map(({ name, line, pattern }) => ({
    bucket: name,
    line,
    length: pattern?.length ?? 0,
    wins: name === won,
  }));
  if (assignment.kind !== 'assigned') return { assignment, matches, owners: [], changes: [] };
  const bucket =
    [...rollouts.buckets, rollouts.defaultBucket].find(({ name }) => name === won) ?? rollouts.defaultBucket;
  const { runs } = resolver.ownership(bucket);
  return { assignment, matches, owners: runs, changes: changesOf(assignment, bucket, resolver) };
}

/** Tries other shares with the resolver, because a hand-over starts at the lock, which may be older than the current shares. */
function changesOf({ revision, slot, reason }: Assigned, bucket: Bucket, resolver: Resolver): readonly Change[] {
  if (reason === 'name') return [];
  const shareOf = (name: string): number => bucket.shares.get(name) ?? 0;
  const others = [...bucket.shares.keys()].filter((other) => other !== revision).sort(compareRevisions);
  return others.flatMap((to) => {
    const slots = findThreshold(shareOf(revision), (given) => {
      const shares = new Map(bucket.shares).set(revision, shareOf(revision) - given).set(to, shareOf(to) + given);
      return ownerOf(resolver.ownership({ ...bucket, shares }).runs, slot) === to;
    });
    return slots === undefined ? [] : { to, slots, shareFrom: shareOf(revision) - slots, shareTo: shareOf(to) + slots };
  });
}

/** The number from 1 to `most` at which `isEnough` becomes true, by bisection. */
function findThreshold(most: number, isEnough: (count: number) => boolean): number | undefined {
  if (!isEnough(most)) return undefined;
  let [tooFew, enough] = [0, most];
  while (enough - tooFew > 1) {
    const middle = Math.floor((tooFew + enough) / 2);
    if (isEnough(middle)) enough = middle;
    else tooFew = middle;
  }
  return enough;
}
