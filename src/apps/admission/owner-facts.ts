// What the caches can say about a pod's owners and Services while they are incomplete or behind.
import type { OwnerFacts, OwnerReference } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Follower } from '../../ports/cluster.ts';
import { keyOf } from './follow-kinds.ts';
import { serviceResource } from './follow-services.ts';

export function unknownOwners(controller: OwnerReference | undefined): OwnerFacts {
  return { chain: [], end: controller === undefined ? { kind: 'top' } : { kind: 'missing', reference: controller } };
}

/** A copy that is behind is soon replaced by a list, so it has the objects that are older than this. */
const longestLagMs = 10 * 60_000;

/** `mark` sets `isBehind` if the watch of an owner's kind is behind. It knows the kinds that were passed to `add`. */
export function ownerLag(followings: ReadonlyMap<string, Follower>, nowMs: () => number) {
  const keys = new Map<string, string>();
  const isBehind = ({ group, kind }: OwnerReference): boolean =>
    followings.get(keys.get(`${group}/${kind}`) ?? '')?.isBehind() === true;
  return {
    add: (type: WatchedType): void => void keys.set(`${type.group}/${type.kind}`, keyOf(type)),
    mayLackServices: (createdMs: number): boolean =>
      nowMs() - createdMs < longestLagMs && followings.get(keyOf(serviceResource))?.isBehind() === true,
    mark: (facts: OwnerFacts): OwnerFacts => {
      const owners = facts.end.kind === 'missing' ? [...facts.chain, facts.end.reference] : facts.chain;
      return owners.some(isBehind) ? { ...facts, isBehind: true } : facts;
    },
  };
}
