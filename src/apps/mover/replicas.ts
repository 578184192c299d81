// Whether the other replicas of its workload keep a pod from moving.
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import {
  hasBridgeTo,
  hasLostBridge,
  type Pod,
  proxyOf,
  type Refusal,
  recordOf,
  replicaRefusal,
} from '../../core/sidecar/handover/index.ts';
import { controllerKey, proxyRevision } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanPod } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import type { PodMove } from './move-context.ts';

/** Returns the pods of the namespace. */
export type ReadPods = () => Promise<readonly Pod[]>;

export function podReader(cluster: Cluster, namespace: string): ReadPods {
  return () => listAt(cluster, `/api/v1/namespaces/${namespace}/pods`, leanPod);
}

/** Nothing stops the way back, because an upgrade leaves exactly those replicas behind that are not ready. */
export async function readReplicaRefusal(pod: Pod, move: PodMove, readPods: ReadPods): Promise<Refusal | undefined> {
  const isFree = move.isRescue === true || isResumed(pod, move) || isDowngrade(pod, move);
  if (isFree || controllerKey(pod.metadata) === undefined) return undefined;
  return replicaRefusal(pod, move.destination.revision, await readPods());
}

/** Whether a bridge with the destination's proxy runs already, or no proxy serves the pod. The bridge of another move proves nothing. */
export function isResumed(pod: Pod, { destination }: PodMove): boolean {
  return hasLostBridge(pod) || hasBridgeTo(pod, destination);
}

function isDowngrade(pod: Pod, { destination }: PodMove): boolean {
  const present = proxyRevision(pod.metadata) ?? '';
  const images = new Map([
    [present, recordOf(pod)?.image ?? proxyOf(pod)?.image ?? ''],
    [destination.revision, destination.image],
  ]);
  return isLowerVersion(destination.revision, present, undefined, images);
}
