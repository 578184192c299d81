// Writes a watch's objects into the index of owners.
import { type OwnerIndex, type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import type { Sink } from '../../ports/cluster.ts';
import { type Standalone, withKnownSelector } from './standalone.ts';

interface Options {
  readonly index: OwnerIndex;
  readonly standalone: Pick<Standalone, 'add' | 'update' | 'remove'>;
  readonly changed: () => void;
}

export function ownerSink({ group, kind }: WatchedType, { index, standalone, changed }: Options): Sink {
  return {
    put: (object) => {
      const record = ownerRecord({ group, kind }, object);
      if (record === undefined) return;
      standalone.update(record);
      if (kind === 'ReplicaSet' && !hasDeployment(record)) return standalone.add(record);
      const isNewOwner = kind !== 'ReplicaSet' && index.get(record.uid) === undefined;
      if (!index.put(kind === 'ReplicaSet' ? withKnownSelector(index, record) : record)) return;
      if (kind === 'ReplicaSet' || isNewOwner)
        for (const adopted of adoptedReplicaSets(index, record)) standalone.add(adopted);
      changed();
    },
    remove: (uid) => {
      standalone.remove(uid);
      index.remove(uid);
      changed();
    },
  };
}

/** After `kubectl delete --cascade=orphan`, a new Deployment adopts ReplicaSets with the old selector. Either can arrive first. */
function adoptedReplicaSets(index: OwnerIndex, { kind, uid, controller }: OwnerRecord): readonly OwnerRecord[] {
  const recordsOf = (uids: readonly string[]) => uids.flatMap((each) => index.get(each) ?? []);
  if (kind === 'ReplicaSet') return recordsOf(index.adoptedBy(controller?.uid ?? '').filter((each) => each === uid));
  return kind === 'Deployment' ? recordsOf(index.adoptedBy(uid)).filter((each) => each.kind === 'ReplicaSet') : [];
}

/** The selector of a Deployment is watched. With other controllers, such as Argo Rollouts, only the ReplicaSet shows it. */
function hasDeployment({ controller }: OwnerRecord): boolean {
  return controller?.group === 'apps' && controller.kind === 'Deployment';
}
