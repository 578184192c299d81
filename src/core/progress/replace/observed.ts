// The parts of a Deployment and its ReplicaSets that a replacement reads, as the API server returns them.
import { hasEnded, isDeleted, isPodReady, type Pod } from '../../sidecar/handover/index.ts';
import type { JsonObject } from '../../std/json.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { type Labels, ownerOf, type Selector } from '../../workload/index.ts';

export interface Deployment {
  readonly metadata: Pod['metadata'] & { readonly generation?: number };
  readonly spec: {
    readonly replicas: number;
    readonly selector: Selector;
    readonly paused?: boolean;
    readonly minReadySeconds?: number;
    readonly progressDeadlineSeconds?: number;
    readonly strategy?: { readonly type?: string; readonly rollingUpdate?: { readonly maxSurge?: number | string } };
  };
  readonly status?: { readonly observedGeneration?: number; readonly updatedReplicas?: number };
}

export interface ReplicaSet {
  readonly metadata: Pod['metadata'];
  readonly spec: {
    readonly replicas: number;
    readonly selector: Selector;
    readonly template: {
      readonly metadata: { readonly labels?: Labels; readonly annotations?: Labels };
      readonly spec: JsonObject;
    };
  };
  readonly status?: { readonly availableReplicas?: number };
}

/** What is read of the other ReplicaSets of a Deployment. */
export type ListedSet = Omit<ReplicaSet, 'spec'> & { readonly spec: Pick<ReplicaSet['spec'], 'replicas'> };

/** A Deployment with at least the ReplicaSets and pods that it selects. */
export interface Replicas {
  readonly deployment: Deployment;
  readonly sets: readonly ListedSet[];
  readonly pods: readonly Pod[];
}

export interface Observed {
  readonly pod: Pod;
  /** The ReplicaSet that created the pod. */
  readonly set: ReplicaSet;
  readonly replicas: Replicas;
}

export function setsOf({ deployment, sets }: Replicas): readonly ListedSet[] {
  return sets.filter((set) => isOwnedBy(set, 'Deployment', deployment));
}

/** Without pods that have ended, such as evicted ones: a ReplicaSet does not count them either. */
export function podsOf(set: ListedSet, { pods }: Pick<Replicas, 'pods'>): readonly Pod[] {
  return pods.filter((pod) => isOwnedBy(pod, 'ReplicaSet', set) && !hasEnded(pod));
}

/**
 * Available pods of the Deployment without this one. The status lags, and ready pods may not have reached minReadySeconds.
 * A ReplicaSet with too many pods chooses from its cache, so it may delete one that has just become ready.
 */
export function countOthers(pod: Pod, replicas: Replicas): number {
  const byOwner = Map.groupBy(replicas.pods, (each) => ownerOf(each)?.name);
  return setsOf(replicas).reduce((sum, set) => {
    const pods = podsOf(set, { pods: byOwner.get(set.metadata.name) ?? [] });
    const surplus = Math.max(0, pods.length - set.spec.replicas);
    const ready = pods.filter((each) => isPodReady(each) && each.metadata.uid !== pod.metadata.uid);
    return sum + Math.min(Math.max(0, ready.length - surplus), set.status?.availableReplicas ?? 0);
  }, 0);
}

/** By the API server's clock, in whole seconds. */
export function createdMs({ metadata }: Named): number {
  return parseRfc3339(metadata.creationTimestamp ?? '') ?? 0;
}

type Named = Pick<Pod, 'metadata'>;

function isOwnedBy(object: Named, kind: string, { metadata }: Named): boolean {
  const owner = ownerOf(object);
  return owner?.kind === kind && owner.name === metadata.name && !isDeleted(object);
}
