// Replaces a pod of a Deployment before it evicts it. `core/progress/replace` decides the steps.
import {
  defectStep,
  newPodOf,
  nextStep,
  notDeployment,
  type Observed,
  type Outcome,
  referenceOf,
  releasePatch,
  replacementOf,
  type Step,
  selectingRefusal,
  successorsOf,
  workloadRefusal,
} from '../../core/progress/replace/index.ts';
import { type Pod, type Refusal, servingProxyName } from '../../core/sidecar/handover/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { proxyRevision, replacedKey, revisionKey, revisionName } from '../../core/workload/index.ts';
import type { Cluster, ClusterRequest } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { lastDeployMs } from './last-deploy.ts';
import { sourceOf } from './new-pod.ts';
import { patiently } from './patiently.ts';
import { bodyOf, type PodName, readAt, sendTo } from './pod-client.ts';
import { withWayOut } from './refusals.ts';
import { SuccessorCheck } from './replace-defects.ts';
import {
  readAdoptionRefusal,
  readClaimRefusal,
  readFormerOwners,
  readLabelRefusal,
  readOwners,
  readSelecting,
} from './replace-reads.ts';

export interface ReplaceDependencies {
  readonly cluster: Cluster;
  /** Without it, the proxies of new pods are not checked. */
  readonly podHttp?: PodHttp;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
}

interface OldPod {
  readonly namespace: string;
  readonly name: string;
  readonly uid: string | undefined;
  /** Undefined: only finish a replacement that has begun. */
  readonly to: string | undefined;
  /** Undo the replacement that has begun. */
  readonly isRecalled?: boolean | undefined;
  readonly isRescue?: boolean | undefined;
}

interface Wanted {
  readonly namespace: string;
  readonly to: string;
  /** Krispr keeps the label of a workload that was deployed less than `remutateAfterMs` before `nowMs`. */
  readonly young?: { readonly remutateAfterMs: number; readonly nowMs: number } | undefined;
  /** Check as if Krispr gave new pods the revision `to`. */
  readonly assumesEdit?: boolean;
  /** A further check of the pod that a dry run has created. */
  readonly checkNewPod?: (pod: Pod) => Promise<Refusal | undefined>;
}

const pollMs = 2000;

/** This refusal ends by itself. */
export const youngLabel: Refusal = {
  because: 'new pods keep their label until remutateAfter has passed since the last deploy',
};

/** Begins a replacement, or continues the one that the pod records. After any error, a later call can continue. */
export async function replacePod(dependencies: ReplaceDependencies, old: OldPod): Promise<Outcome> {
  const { cluster, podHttp, nowMs, sleep } = dependencies;
  let { to } = old;
  let successors: SuccessorCheck | undefined;
  const step = async (): Promise<Outcome | undefined> => {
    const pod = await readAt<Pod>(cluster, pathOf(old));
    if (pod === undefined || pod.metadata.uid !== old.uid || pod.metadata.deletionTimestamp !== undefined)
      return { kind: 'gone' };
    const hasBegun = pod.metadata.annotations?.[replacedKey] !== undefined;
    if (hasBegun) to = undefined;
    const isRescue = old.isRescue === true || replacementOf(pod)?.isRescue;
    successors ??= podHttp && new SuccessorCheck({ cluster, podHttp }, { ...old, isRescue });
    const outcome = await (hasBegun
      ? proceed(dependencies, old, pod, successors)
      : begin(dependencies, { ...old, to }, pod));
    const uncheckedBecause = successors?.uncheckedBecause();
    if (outcome?.kind === 'done' && uncheckedBecause !== undefined) return { kind: 'done', uncheckedBecause };
    return outcome ?? (await sleep(pollMs).then(() => undefined));
  };
  // An error in the first step of a new replacement ends the call. Later steps are repeated, because the new pod serves unchecked.
  const first = to === undefined ? undefined : await step();
  return first ?? (await patiently(step, nowMs, () => sleep(pollMs)));
}

/** Why the pod cannot be replaced now. It changes nothing: its only write is a dry run. */
export async function replaceRefusal(cluster: Cluster, pod: Pod, wanted: Wanted): Promise<Refusal | undefined> {
  const observed = await readOwners(cluster, wanted.namespace, pod);
  return observed === undefined ? notDeployment : await refusalOf(cluster, observed, wanted);
}

async function begin({ cluster, nowMs }: ReplaceDependencies, old: OldPod, pod: Pod): Promise<Outcome | undefined> {
  const { namespace, to, isRescue } = old;
  if (to === undefined) return { kind: 'refused', because: 'the replacement of the pod was undone' };
  const observed = await readOwners(cluster, namespace, pod);
  if (observed === undefined) return { kind: 'refused', ...notDeployment };
  const refusal = await refusalOf(cluster, observed, { namespace, to });
  if (refusal !== undefined) return { kind: 'refused', ...refusal };
  const patch = releasePatch(observed, { to, isRescue, since: new Date(nowMs()).toISOString() });
  return await perform(cluster, old, { kind: 'patch', patch });
}

async function proceed(
  { cluster, nowMs }: ReplaceDependencies,
  old: OldPod,
  pod: Pod,
  successors?: SuccessorCheck,
): Promise<Outcome | undefined> {
  const record = replacementOf(pod);
  const owners = record && (await readFormerOwners(cluster, old.namespace, record));
  const observed = { pod, ...owners, isRecalled: old.isRecalled };
  const fresh = successors?.next(successorsOf(observed));
  if (fresh === undefined) return await perform(cluster, old, nextStep(observed, nowMs()));
  const reference = referenceOf(observed);
  const { name, uid } = reference.metadata;
  const container = servingProxyName(reference);
  const defect = await successors?.check(fresh, { namespace: old.namespace, name, uid, container });
  // The check takes time, so the pods are counted again before an eviction.
  if (defect === undefined) return undefined;
  // A pod of the old revision still serves, so the Deployment can do without this one.
  await perform(cluster, fresh, { kind: 'evict', ifDenied: { kind: 'delete' } });
  return await perform(cluster, old, defectStep(pod, defect));
}

async function refusalOf(cluster: Cluster, observed: Observed, wanted: Wanted): Promise<Refusal | undefined> {
  const { pod, set } = observed;
  return (
    workloadRefusal(observed) ??
    (await readClaimRefusal(cluster, wanted.namespace, set)) ??
    selectingRefusal(pod, await readSelecting(cluster, wanted.namespace, pod)) ??
    (await readAdoptionRefusal(cluster, wanted.namespace, pod)) ??
    (await newPodRefusal(cluster, observed, wanted))
  );
}

async function newPodRefusal(
  cluster: Cluster,
  { pod: old, set, replicas }: Observed,
  { namespace, to, young, checkNewPod, assumesEdit }: Wanted,
): Promise<Refusal | undefined> {
  const path = `/api/v1/namespaces/${namespace}/pods?dryRun=All`;
  try {
    const pod = await sendTo<Pod>(cluster, { method: 'POST', path, body: newPodOf(set, assumesEdit ? to : undefined) });
    const revision = pod && proxyRevision(pod.metadata);
    if (pod === undefined || revision === undefined)
      return { because: 'a new pod would get no proxy', hint: '`fairway doctor` lists the injectors' };
    if (revisionName(revision) === to)
      return (await readLabelRefusal(cluster, namespace, old, pod)) ?? (await checkNewPod?.(pod));
    const label = set.spec.template.metadata.labels?.[revisionKey];
    const { because, hint, cause } = await sourceOf(cluster, pod, { namespace, label, revision: to });
    const isKept = cause === undefined && label !== undefined && label === pod.metadata.labels?.[revisionKey];
    if (isKept && young && young.nowMs - lastDeployMs(replicas, young.nowMs) < young.remutateAfterMs) return youngLabel;
    return { because: `new pods get ${revisionName(revision)}, not ${to}, because ${because}`, hint, cause };
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return withWayOut(error.message);
  }
}

/** Undefined if the replacement goes on. */
async function perform(cluster: Cluster, old: PodName, step: Step): Promise<Outcome | undefined> {
  if (step.kind === 'wait') return undefined;
  const request = requestFor(old, step);
  const response = await cluster.send(request);
  if (response.status === 404 || response.status === 409) return undefined;
  // A budget denies with 429, two budgets with 500, and a webhook with any status.
  if (step.kind === 'evict' && response.status >= 300) return await perform(cluster, old, step.ifDenied);
  bodyOf(request, response);
  return step.kind === 'patch' ? step.outcome : { kind: step.kind === 'evict' ? 'done' : 'gone' };
}

function requestFor(pod: PodName, step: Step): ClusterRequest {
  const path = pathOf(pod);
  if (step.kind === 'patch')
    return { method: 'PATCH', path, body: step.patch, contentType: 'application/merge-patch+json' };
  const deleteOptions = { preconditions: { uid: pod.uid } };
  if (step.kind === 'delete') return { method: 'DELETE', path, body: deleteOptions };
  const body = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: pod.name }, deleteOptions };
  return { method: 'POST', path: `${path}/eviction`, body };
}

function pathOf({ namespace, name }: PodName): string {
  return `/api/v1/namespaces/${namespace}/pods/${name}`;
}
