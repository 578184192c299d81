// Writes a watch's objects into the index of owners.
import { type OwnerIndex, type OwnerRecord, ownerRecord } from '../../core/admission/review/index.ts';
import type { WatchedType } from '../../core/rollout/reach/index.ts';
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
      if (kind === 'ReplicaSet' && !hasDeployment(record)) return standalone.add(record);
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

/** The selector of a Deployment is watched. With other controllers, such as Argo Rollouts, only the ReplicaSet shows it. */
function hasDeployment({ controller }: OwnerRecord): boolean {
  return controller?.group === 'apps' && controller.kind === 'Deployment';
}
