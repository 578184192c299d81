// A Deployment with two replicas, for table tests.
import type { Pod } from '../../../sidecar/handover/index.ts';
import type { Observed } from '../observed.ts';

export const labels = { app: 'web', 'pod-template-hash': 'h1' };
export const ownedBy = (kind: string, name: string) => ({ ownerReferences: [{ kind, name, controller: true }] });

export function podOf(name: string, isReady = true, metadata: object = {}): Pod {
  return {
    metadata: { name, uid: name, generateName: 'web-h1-', labels, ...ownedBy('ReplicaSet', 'web-h1'), ...metadata },
    spec: { containers: [] },
    status: { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False' }] },
  };
}

export interface Changes {
  readonly pod?: Pod;
  readonly others?: readonly Pod[];
  readonly spec?: object;
  readonly status?: object;
  readonly podSpec?: object;
  readonly setReplicas?: number;
  readonly available?: number;
}

export function example(changes: Changes): Observed {
  const { pod = podOf('old'), others = [podOf('other')], setReplicas = 2, available = 2 } = changes;
  const template = { metadata: { labels }, spec: { ...changes.podSpec } };
  const set = {
    metadata: { name: 'web-h1', ...ownedBy('Deployment', 'web') },
    spec: { replicas: setReplicas, selector: { matchLabels: labels }, template },
    status: { availableReplicas: available },
  };
  const deployment = {
    metadata: { name: 'web', generation: 1 },
    spec: { replicas: 2, selector: {}, progressDeadlineSeconds: 600, ...changes.spec },
    status: { observedGeneration: 1, updatedReplicas: 2, ...changes.status },
  };
  return { pod, set, replicas: { deployment, sets: [set], pods: [pod, ...others] } };
}
