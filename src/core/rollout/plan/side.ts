// One of the two versions of the files that a plan compares.
import type { Fleet } from '../fleet/index.ts';
import { type Bucket, createResolver, type Lock, type Resolver, type Rollouts, slots } from '../spec/index.ts';

export interface Side {
  readonly rollouts: Rollouts;
  readonly lock?: Lock | undefined;
  readonly fleet: Fleet;
}

export function bucketsOf({ rollouts }: Side): readonly Bucket[] {
  return [...rollouts.buckets, rollouts.defaultBucket];
}

/** Two sides with the same salt share the hashes of the names. */
export function resolverOf(
  { rollouts, lock, fleet }: Side,
  other?: Resolver & { readonly salt?: string },
): Resolver & { readonly salt: string } {
  const slotOf = other?.salt === fleet.salt ? other.slotOf : slots(fleet.salt);
  return { ...createResolver({ rollouts, lock, fleet, slotOf }), salt: fleet.salt };
}

export function bucketsByName(side: Side | undefined): ReadonlyMap<string, Bucket> {
  return new Map(side && bucketsOf(side).map((each) => [each.name, each]));
}
