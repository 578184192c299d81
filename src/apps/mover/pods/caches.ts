// The mover's copies of a cluster's objects. Both replicas have them, so that a new leader can continue at once.
import { type IndexedObject, PodIndex } from '../../../core/progress/moves/index.ts';
import { activeHolds, type Hold, holdName } from '../../../core/rollout/hold/index.ts';
import { type Controller, notEnded, ownerOf, topControllers } from '../../../core/workload/index.ts';
import type { Cluster, Sink } from '../../../ports/cluster.ts';

export interface Caches {
  readonly pods: PodIndex;
  readonly controllers: () => (pod: IndexedObject) => Controller;
  readonly holds: (nowMs: number) => ReadonlyMap<string, Hold>;
  readonly isSynced: () => boolean;
  readonly stop: () => void;
}

const core = { group: '', version: 'v1' };
/** A Deployment keeps ten old ReplicaSets without pods. */
const usedSets = { group: 'apps', version: 'v1', plural: 'replicasets', fields: 'status.replicas!=0' };

export function startCaches({ follow }: Pick<Cluster, 'follow'>): Caches {
  const pods = new PodIndex();
  const [sets, holds] = [new Map<string, IndexedObject>(), new Map<string, IndexedObject>()];
  const podSink: Sink = { put: (pod) => pods.put(pod as IndexedObject), remove: (uid) => pods.remove(uid) };
  const followers = [
    follow({ ...core, plural: 'pods', fields: notEnded }, 'metadata', podSink),
    follow(usedSets, 'metadata', sinkOf(sets, onlyOwner)),
    follow(
      { ...core, plural: 'configmaps', name: holdName },
      'objects',
      sinkOf(holds, (hold) => hold),
    ),
  ];
  return {
    pods,
    controllers: () => topControllers([...sets.values()]),
    holds: (nowMs) => activeHolds([...holds.values()], nowMs),
    isSynced: () => followers.every(({ synced }) => synced()),
    stop: () => {
      for (const { stop } of followers) stop();
    },
  };
}

function sinkOf<T>(objects: Map<string, T>, keep: (object: IndexedObject) => T): Sink {
  return {
    put: (object) => objects.set((object as IndexedObject).metadata.uid, keep(object as IndexedObject)),
    remove: (uid) => objects.delete(uid),
  };
}

function onlyOwner({ metadata }: IndexedObject): IndexedObject {
  const { name, namespace, uid } = metadata;
  const owner = ownerOf({ metadata });
  return { metadata: { name, namespace, uid, ownerReferences: owner === undefined ? [] : [owner] } };
}
