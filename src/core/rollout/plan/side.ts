// One of the two versions of the files that a plan compares.
import type { Fleet } from '../fleet/index.ts';
import type { Bucket, Lock, Rollouts } from '../spec/index.ts';

export interface Side {
  readonly rollouts: Rollouts;
  readonly lock?: Lock | undefined;
  readonly fleet: Fleet;
}

export function bucketsOf({ rollouts }: Side): readonly Bucket[] {
  return [...rollouts.buckets, rollouts.defaultBucket];
}
