// The next step of a replacement that has begun.
//
//   released ── enough other pods are available ─────────────────▶ evicted
//      │ deadline, scaled to 0, Deployment deleted, hold, rollback, new pod with no proxy, the wrong proxy, or a defect
//      ▼
//   label restored ── the ReplicaSet adopts the pod ─────────────▶ record removed
//      └───────────── the ReplicaSet does not exist ─────────────▶ deleted
import { hasEnded, isDeleted, isPodReady, type Pod, readinessChangedMs } from '../../sidecar/handover/index.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { ownerOf, proxyRevision, revisionName, selects } from '../../workload/index.ts';
import { countOthers, createdMs, type Deployment, podsOf, type ReplicaSet, type Replicas } from './observed.ts';
import { type Outcome, outcomeOf, refused } from './outcome.ts';
import {
  hashKey,
  type Replacement,
  removeRecordPatch,
  replacementOf,
  restorePatch,
  type UndoReason,
} from './record.ts';

export type Step =
  | { readonly kind: 'wait' | 'delete' }
  | { readonly kind: 'evict'; readonly ifDenied: Step }
  /** With an outcome, it is the last step. */
  | { readonly kind: 'patch'; readonly patch: object; readonly outcome?: Outcome };

/** A pod with the annotation, and those of its former owners that still exist. */
interface Remaining {
  readonly pod: Pod;
  readonly set?: ReplicaSet | undefined;
  readonly replicas?: Replicas | undefined;
  /** A hold or a rollback wants another revision than the new pod has. */
  readonly isRecalled?: boolean | undefined;
}

const wait: Step = { kind: 'wait' };
const longestWaitSeconds = 3600;

export function nextStep(observed: Remaining, nowMs: number): Step {
  const { pod, set } = observed;
  const record = replacementOf(pod);
  if (record === undefined)
    return leave(pod, refused('the mover has not written the record on the pod, and removed it'));
  const owner = ownerOf(pod);
  const hasLabel = pod.metadata.labels?.[hashKey] !== undefined;
  if (owner !== undefined) {
    const awaitsRelease = !hasLabel && owner.kind === 'ReplicaSet' && owner.name === record.replicaSet;
    return awaitsRelease ? awaitRelease(observed, record, nowMs) : leave(pod, outcomeOf(record));
  }
  if (set !== undefined && !wouldAdopt(set, pod, record))
    return leave(pod, refused('other labels of the pod were changed, so it no longer belongs to its Deployment'));
  // ReplicaSets do not adopt such pods.
  if (hasEnded(pod)) return { kind: 'delete' };
  const isUndone = hasLabel || observed.isRecalled === true;
  return isUndone ? undo(observed, record, 'changed') : awaitReplacement(observed, record, nowMs);
}

function wouldAdopt({ spec }: ReplicaSet, { metadata }: Pod, { hash }: Replacement): boolean {
  return selects(spec.selector, { [hashKey]: hash, ...metadata.labels });
}

/** If a policy denies the release, the ReplicaSet creates and deletes no pod until the label is back. */
const releaseMs = 30_000;

function awaitRelease({ pod, replicas }: Remaining, record: Replacement, nowMs: number): Step {
  if (replicas !== undefined && ageMs(record, nowMs) < releaseMs) return wait;
  return { kind: 'patch', patch: restorePatch(pod, record, replicas === undefined ? 'changed' : 'not-released') };
}

/** The other pods of the Deployment cannot move meanwhile, and one that is not ready may need that most. */
const othersMs = 60_000;

function awaitReplacement(observed: Remaining, record: Replacement, nowMs: number): Step {
  const { pod, set, replicas } = observed;
  if (replicas === undefined || !allowsExtraPod(replicas.deployment)) return undo(observed, record, 'changed');
  if (hasNewPodWithoutProxy(observed, record)) return undo(observed, record, 'no-proxy');
  const isOverdue = ageMs(record, nowMs) >= limitMs(replicas.deployment, newPodsOf(observed, record));
  const waitOrUndo = (reason: UndoReason): Step => (isOverdue ? undo(observed, record, reason) : wait);
  const desired = replicas.deployment.spec.replicas;
  // If a revision makes all pods unready, they must still be able to leave it one after the other.
  const needed = isPodReady(pod) ? desired : Math.min(desired, record.others + 1);
  const hasEnough = countOthers(pod, replicas) >= needed;
  if (hasEnough && hasOnlyOtherProxies(observed, record)) return undo(observed, record, 'other-proxy');
  if (hasEnough) return { kind: 'evict', ifDenied: waitOrUndo('not-evicted') };
  if (set === undefined || podsOf(set, replicas).every(isPodReady)) return waitOrUndo('changed');
  if (!newPodsOf(observed, record).every(isPodReady)) return waitOrUndo(isPodReady(pod) ? 'not-ready' : 'never-ready');
  const { minReadySeconds = 0 } = replicas.deployment.spec;
  const readyMs = Math.min(
    ageMs(record, nowMs),
    ...newPodsOf(observed, record).map((each) => nowMs - readySinceMs(each)),
  );
  return readyMs < othersMs + minReadySeconds * 1000 ? waitOrUndo('others') : undo(observed, record, 'others');
}

/** The usual limit for the difference between the clocks of the mover and the API server. */
const skewMs = 30_000;

/** The pods created since the replacement began. The new pod of the previous replacement may be only seconds older, and must not count. */
function newPodsOf({ set, replicas }: Remaining, { since, newest }: Replacement): readonly Pod[] {
  if (set === undefined || replicas === undefined) return [];
  const earliestMs = newest?.createdMs ?? (parseRfc3339(since) ?? 0) - skewMs;
  const known = new Set(newest?.names);
  return podsOf(set, replicas).filter((pod) => createdMs(pod) >= earliestMs && !known.has(pod.metadata.name));
}

const readySinceMs = (pod: Pod): number => readinessChangedMs(pod) ?? 0;

/** Krispr lets a pod pass if it does not answer in time, so the real pod can differ from that of the dry run. */
function hasNewPodWithoutProxy(observed: Remaining, record: Replacement): boolean {
  const hasProxy = ({ metadata }: Pod): boolean => proxyRevision(metadata) !== undefined;
  return hasProxy(observed.pod) && !newPodsOf(observed, record).every(hasProxy);
}

/** Krispr keeps pods on their old revision if the new proxy fails. An eviction would wrongly count as a successful move. */
function hasOnlyOtherProxies(observed: Remaining, record: Replacement): boolean {
  const revisions = newPodsOf(observed, record).flatMap(({ metadata }) => proxyRevision(metadata) ?? []);
  return revisions.length > 0 && !revisions.map(revisionName).includes(record.to);
}

/** A scale-up can add hundreds of pods. */
const mostSuccessors = 5;

/** The ready new pods whose proxies must be as good as that of `referenceOf`. None if the reference is not ready, because any ready pod is then better. */
export function successorsOf(observed: Remaining): readonly Pod[] {
  const { pod, set, isRecalled = false } = observed;
  const record = replacementOf(pod);
  const isReleased = ownerOf(pod) === undefined && pod.metadata.labels?.[hashKey] === undefined;
  if (record === undefined || !isReleased || isRecalled || !isPodReady(referenceOf(observed))) return [];
  // Otherwise any pod with a forged record could make the mover remove pods of this Deployment.
  if (set === undefined || !wouldAdopt(set, pod, record)) return [];
  const isSuccessor = (each: Pod): boolean =>
    isPodReady(each) && revisionName(proxyRevision(each.metadata) ?? '') === record.to;
  return newPodsOf(observed, record)
    .filter(isSuccessor)
    .toSorted((a, b) => createdMs(b) - createdMs(a))
    .slice(0, mostSuccessors);
}

/** The pod with whose proxy the new ones are compared. The proxy of a pod that is not ready may not answer, so a ready pod of its revision takes its place. */
export function referenceOf({ pod, set, replicas }: Remaining): Pod {
  const others = set === undefined || replicas === undefined ? [] : podsOf(set, replicas);
  const isEqual = (each: Pod): boolean => proxyRevision(each.metadata) === proxyRevision(pod.metadata);
  return [pod, ...others].find((each) => isPodReady(each) && isEqual(each)) ?? pod;
}

/** Undoes the replacement. Evict the defective pod before it, or the ReplicaSet may delete a good pod in its place. */
export function defectStep(pod: Pod, defect: string): Step {
  const record = replacementOf(pod);
  return record === undefined ? wait : { kind: 'patch', patch: restorePatch(pod, { ...record, defect }, 'defect') };
}

function allowsExtraPod(deployment: Deployment): boolean {
  return !isDeleted(deployment) && deployment.spec.replicas > 0 && deployment.spec.strategy?.type !== 'Recreate';
}

/** A forged time far in the future counts as old too. */
function ageMs({ since }: Replacement, nowMs: number): number {
  return Math.abs(nowMs - (parseRfc3339(since) ?? 0));
}

/** As in a roll-out, pods must get ready by the deadline, and may become available after it. */
function limitMs({ spec }: Deployment, newPods: readonly Pod[]): number {
  const { progressDeadlineSeconds = longestWaitSeconds, minReadySeconds = 0 } = spec;
  const areReady = newPods.length > 0 && newPods.every(isPodReady);
  const limited = (seconds: number): number => 1000 * Math.min(seconds, longestWaitSeconds);
  return limited(progressDeadlineSeconds) + (areReady ? limited(minReadySeconds) : 0);
}

/** Without a ReplicaSet, Kubernetes would have deleted the pod whatever its budget says. An eviction might never be allowed. */
function undo({ pod, set }: Remaining, record: Replacement, reason: UndoReason): Step {
  if (set === undefined || isDeleted(set)) return { kind: 'delete' };
  if (pod.metadata.labels?.[hashKey] !== undefined) return wait;
  return { kind: 'patch', patch: restorePatch(pod, record, reason) };
}

function leave(pod: Pod, outcome: Outcome): Step {
  return { kind: 'patch', patch: removeRecordPatch(pod), outcome };
}
