// The next step of a StatefulSet's controller. It goes through the pods twice:
//
//   1. from the lowest ordinal     missing: create it · ordered and terminating: wait · ordered and not ready: wait
//   2. from the highest ordinal    old revision: delete it · not ready: wait
//
// An ordered set with a broken pod always waits in the first pass and never reaches the second one, which would replace the pod. So a corrected
// template does not help (kubernetes/kubernetes#67250).
import type { Problem } from '../../std/errors.ts';

export interface SetPod {
  readonly name: string;
  /** Counted from `spec.ordinals.start`, as the partition is. */
  readonly ordinal: number;
  readonly revision: string;
  readonly isReady: boolean;
  readonly isTerminating: boolean;
}

export interface StatefulSetFacts {
  readonly name: string;
  /** podManagementPolicy is OrderedReady. */
  readonly isOrdered: boolean;
  readonly updates: 'RollingUpdate' | 'OnDelete';
  readonly replicas: number;
  /** Pods with lower ordinals keep the current revision. */
  readonly partition: number;
  readonly currentRevision: string;
  readonly updateRevision: string;
  readonly pods: readonly SetPod[];
}

export type Step =
  | { readonly kind: 'create'; readonly name: string; readonly revision: string }
  | { readonly kind: 'delete'; readonly name: string }
  | { readonly kind: 'wait'; readonly pod: SetPod; readonly until: 'gone' | 'ready' }
  | { readonly kind: 'done' };

export function nextStep(set: StatefulSetFacts): Step {
  const byOrdinal = new Map(set.pods.map((pod) => [pod.ordinal, pod]));
  return createMissing(set, byOrdinal) ?? replaceOld(set, byOrdinal) ?? { kind: 'done' };
}

function createMissing(set: StatefulSetFacts, byOrdinal: ReadonlyMap<number, SetPod>): Step | undefined {
  for (let ordinal = 0; ordinal < set.replicas; ordinal++) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined)
      return { kind: 'create', name: `${set.name}-${ordinal}`, revision: revisionOf(set, ordinal) };
    if (set.isOrdered && pod.isTerminating) return { kind: 'wait', pod, until: 'gone' };
    if (set.isOrdered && !pod.isReady) return { kind: 'wait', pod, until: 'ready' };
  }
  return undefined;
}

function replaceOld(set: StatefulSetFacts, byOrdinal: ReadonlyMap<number, SetPod>): Step | undefined {
  if (set.updates === 'OnDelete') return undefined;
  for (let ordinal = set.replicas - 1; ordinal >= set.partition; ordinal--) {
    const pod = byOrdinal.get(ordinal);
    if (pod === undefined) continue;
    if (pod.isTerminating) return { kind: 'wait', pod, until: 'gone' };
    if (pod.revision !== set.updateRevision) return { kind: 'delete', name: pod.name };
    if (!pod.isReady) return { kind: 'wait', pod, until: 'ready' };
  }
  return undefined;
}

/** The revision of a new pod: the lowest ordinals keep the current revision, as many as still run it. */
function revisionOf(
  { pods, updates, partition, currentRevision, updateRevision }: StatefulSetFacts,
  ordinal: number,
): string {
  if (updates === 'OnDelete') return updateRevision;
  const current = pods.filter(({ revision, isTerminating }) => revision === currentRevision && !isTerminating).length;
  return ordinal < Math.max(partition, current) ? currentRevision : updateRevision;
}

/** A finding if the controller waits for a broken pod that it will not replace; undefined: the update continues by itself. */
export function stuckFinding(key: string, set: StatefulSetFacts): Problem | undefined {
  const step = nextStep(set);
  if (step.kind !== 'wait' || step.until !== 'ready' || set.updates !== 'RollingUpdate') return undefined;
  const { pod } = step;
  if (pod.ordinal < set.partition || pod.revision === set.updateRevision) return undefined;
  return {
    code: 'rollout-stuck',
    severity: 'error',
    path: key,
    message: `${pod.name} is on ${pod.revision}, wanted ${set.updateRevision}, not ready; OrderedReady will not replace it`,
    hint: `delete pod ${pod.name}`,
  };
}
