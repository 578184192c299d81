// Whether the other replicas of its workload keep a pod from moving.
import {
  hasBridgeTo,
  hasLostBridge,
  type Pod,
  type Refusal,
  replicaRefusal,
} from '../../core/sidecar/handover/index.ts';
import { controllerKey } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { isDowngrade } from './downgrade.ts';
import { leanPod } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import type { PodMove } from './move-context.ts';

/** Returns the pods of the namespace. */
export type ReadPods = () => Promise<readonly Pod[]>;

export function podReader(cluster: Cluster, namespace: string): ReadPods {
  return () => listAt(cluster, `/api/v1/namespaces/${namespace}/pods`, leanPod);
}

/** Unready replicas do not stop a move to a lower version. The upgrade has skipped them, so they would stop every rollback. */
export async function readReplicaRefusal(pod: Pod, move: PodMove, readPods: ReadPods): Promise<Refusal | undefined> {
  const isFree = move.isRescue === true || isResumed(pod, move) || isDowngrade(pod, move);
  if (isFree || controllerKey(pod.metadata) === undefined) return undefined;
  return replicaRefusal(pod, move.destination.revision, await readPods());
}

/** Whether a bridge with the destination's proxy runs already, or no proxy serves the pod. The bridge of another move proves nothing. */
export function isResumed(pod: Pod, { destination }: PodMove): boolean {
  return hasLostBridge(pod) || hasBridgeTo(pod, destination);
}
