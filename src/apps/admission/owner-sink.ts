// Writes a watch's objects into the index of owners.
import { type OwnerIndex, type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
import { asObject } from '../../core/std/json.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { Sink } from '../../ports/cluster.ts';
import type { Standalone } from './standalone.ts';

interface Options {
  readonly index: OwnerIndex;
  readonly standalone: Standalone;
  readonly changed: () => void;
}

export function ownerSink({ group, kind }: WatchedType, { index, standalone, changed }: Options): Sink {
  return {
    put: (object) => {
      const record = ownerRecord({ group, kind }, object);
      if (record === undefined) return;
      if (kind === 'ReplicaSet' && hasOwnSelector(record, object)) return standalone.add(record);
      standalone.remove(record.uid);
      index.put(record);
      changed();
    },
    remove: (uid) => {
      standalone.remove(uid);
      index.remove(uid);
      changed();
    },
  };
}

/**
 * Whether only the ReplicaSet itself shows if it selects by the revision label. The selector of a Deployment is watched. Other
 * controllers, such as Argo Rollouts, copy the labels of the pods to the ReplicaSet, so one without the label is not read.
 */
function hasOwnSelector({ controller }: OwnerRecord, object: unknown): boolean {
  if (controller === undefined) return true;
  if (controller.group === 'apps' && controller.kind === 'Deployment') return false;
  return revisionKey in asObject(asObject(asObject(object)['metadata'])['labels']);
}
