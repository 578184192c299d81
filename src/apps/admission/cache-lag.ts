// Finds out which facts about a pod may be old, because the watch of their kind is behind.
import { mayLackDeploy, type OwnerFacts, type OwnerKind } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Follower } from '../../ports/cluster.ts';
import { keyOf } from './follow-kinds.ts';
import { serviceResource } from './follow-services.ts';

/** A new list usually ends a lag within this time. It does not while lists fail, or take minutes. */
const usualLagMs = 10 * 60_000;

/** `mark` sets `isBehind`. It knows the kinds that were passed to `add`. */
export function cacheLag(followings: ReadonlyMap<string, Follower>, nowMs: () => number) {
  const keys = new Map<string, string>();
  const isBehind = (key = ''): boolean => followings.get(key)?.isBehind() === true;
  const isKindBehind = ({ group, kind }: OwnerKind): boolean => isBehind(keys.get(`${group}/${kind}`));
  return {
    add: (type: WatchedType): void => void keys.set(`${type.group}/${type.kind}`, keyOf(type)),
    mark: (facts: OwnerFacts): OwnerFacts =>
      mayLackDeploy(facts, isKindBehind, nowMs()) ? { ...facts, isBehind: true } : facts,
    /** An old copy of a Deployment can hide that it was recreated with another selector. */
    hasCurrentDeployments: (): boolean => !isKindBehind({ group: 'apps', kind: 'Deployment' }),
    mayLackServices: (createdMs: number): boolean =>
      nowMs() - createdMs < usualLagMs && isBehind(keyOf(serviceResource)),
  };
}
