// Finds out which facts about a pod may be old, because the watch of their kind is behind.
import type { OwnerFacts, OwnerReference } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Follower } from '../../ports/cluster.ts';
import { keyOf } from './follow-kinds.ts';
import { serviceResource } from './follow-services.ts';

/** A new list usually ends a lag within this time. It does not while lists fail, or take minutes. */
const usualLagMs = 10 * 60_000;

type Kind = Pick<OwnerReference, 'group' | 'kind'>;

/** The age of a StatefulSet, a DaemonSet or a custom kind can come from these, although they own no pod. */
const controllerRevisions: Kind = { group: 'apps', kind: 'ControllerRevision' };

/** `mark` sets `isBehind`. It knows the kinds that were passed to `add`. */
export function cacheLag(followings: ReadonlyMap<string, Follower>, nowMs: () => number) {
  const keys = new Map<string, string>();
  const isBehind = (key = ''): boolean => followings.get(key)?.isBehind() === true;
  return {
    add: (type: WatchedType): void => void keys.set(`${type.group}/${type.kind}`, keyOf(type)),
    mark: (facts: OwnerFacts): OwnerFacts => {
      const behind = kindsOf(facts).filter(({ group, kind }) => isBehind(keys.get(`${group}/${kind}`)));
      return behind.length > (haveSameStamp(facts) ? 1 : 0) ? { ...facts, isBehind: true } : facts;
    },
    mayLackServices: (createdMs: number): boolean =>
      nowMs() - createdMs < usualLagMs && isBehind(keyOf(serviceResource)),
  };
}

function kindsOf({ chain, end }: OwnerFacts): readonly Kind[] {
  const [first] = chain;
  const mayHaveRevisions = first !== undefined && first.kind !== 'ReplicaSet' && first.group !== 'batch';
  return [
    ...chain,
    ...(end.kind === 'missing' ? [end.reference] : []),
    ...(mayHaveRevisions ? [controllerRevisions] : []),
  ];
}

/** Each deploy changes both a Deployment and a ReplicaSet. So if they agree, one current copy is enough. */
function haveSameStamp({ chain }: OwnerFacts): boolean {
  const [set, top] = chain;
  return chain.length === 2 && top?.kind === 'Deployment' && set?.stamp?.atMs === top.stamp?.atMs;
}
