// The revision that a new pod gets, from a dry run, and what decides it.
import {
  asNewPod,
  destinationOf,
  isGoingBack,
  keepsOldTemplate,
  noInjector,
  type Pod,
  proxyOf,
  type Refusal,
  recordOf,
} from '../../core/sidecar/handover/index.ts';
import { type Problem, TransientError, UsageError } from '../../core/std/errors.ts';
import { objectAt, textsAt } from '../../core/std/json.ts';
import {
  injectedRevision,
  type Labels,
  overridingLabel,
  relabelHint,
  requestedByNamespace,
  revisionKey,
  revisionName,
  revisionTagKey,
  switchesInjectionOff,
} from '../../core/workload/index.ts';
import type { ApiServer, Cluster } from '../../ports/cluster.ts';
import type { PodMove } from './move-context.ts';
import { sendTo } from './pod-client.ts';
import { readController } from './pod-controller.ts';
import { injectionOff, notServed } from './refusals.ts';

interface Wanted {
  readonly namespace: string;
  /** Undefined: the pod as its owner would create it now. */
  readonly revision: string | undefined;
}

/** A new pod like this one, as injectors return it. */
export async function newPod(cluster: Cluster, pod: Pod, { namespace, revision }: Wanted): Promise<Pod | undefined> {
  const body = revision === undefined ? await asItsOwnerCreates(cluster, namespace, pod) : asNewPod(pod, revision);
  return await dryRun(cluster, namespace, body);
}

/**
 * A new pod of the revision that this one returns to, if that revision has another image by now, for example with a security fix.
 * Undefined also if its injector does not answer, or if the pod has its first image or has begun to return to it.
 */
export async function withNewerImage(cluster: Cluster, pod: Pod, wanted: Wanted): Promise<Pod | undefined> {
  const first = recordOf(pod)?.from.image;
  if (proxyOf(pod)?.image === first || isGoingBack(pod)) return undefined;
  const injected = await newPod(cluster, pod, wanted).catch(ignoreRefusal);
  const destination = injected && destinationOf(injected);
  return destination?.revision === wanted.revision && destination?.image !== first ? injected : undefined;
}

async function dryRun(cluster: Cluster, namespace: string, body: object): Promise<Pod | undefined> {
  return await sendTo<Pod>(cluster, { method: 'POST', path: `/api/v1/namespaces/${namespace}/pods?dryRun=All`, body });
}

async function asItsOwnerCreates(cluster: Cluster, namespace: string, pod: Pod): Promise<Pod> {
  const template = await readController(cluster, namespace, pod, (each) => {
    if (keepsOldTemplate(pod, each)) return undefined;
    const metadata = objectAt(objectAt(objectAt(each, 'spec'), 'template'), 'metadata');
    return { label: textsAt(metadata, 'labels')[revisionKey] };
  });
  return asNewPod(pod, undefined, template) as Pod;
}

/** A warning if the next new pod gets another revision than the moved one. */
export async function undoneByRestart(
  cluster: Cluster,
  pod: Pod,
  { namespace, destination }: PodMove,
): Promise<readonly Problem[]> {
  const created = await asItsOwnerCreates(cluster, namespace, pod).catch(ignoreRefusal);
  const next = created && (await dryRun(cluster, namespace, created).catch(ignoreRefusal));
  const revision = next && destinationOf(next)?.revision;
  if (next === undefined || revision === undefined || revision === destination.revision) return [];
  const asked = { namespace, label: created?.metadata.labels?.[revisionKey], revision: destination.revision };
  const { because, hint } = await sourceOf(cluster, next, asked);
  const message = `new pods get ${revisionName(revision)}, because ${because}. So the next restart undoes the move`;
  return [{ code: 'move-undone', severity: 'warning', path: namespace, message, hint }];
}

/** For example, a quota may forbid a new pod, or its injector may be down. That must not stop the way back. */
export function ignoreRefusal(error: unknown): undefined {
  if (!(error instanceof UsageError || error instanceof TransientError)) throw error;
}

/**
 * Whether `revision` is a tag, given that new pods with it get the proxy of another revision. If the account may not list tags,
 * it counts as one when the namespace names it, or when pods with an unserved label get no proxy.
 */
export async function isTag(
  cluster: Cluster,
  pod: Pod,
  injected: Pod,
  { namespace, revision }: Wanted & { readonly revision: string },
): Promise<boolean> {
  const tagged = await readTaggedRevision(cluster, revision);
  if (tagged !== undefined) return tagged === injectedRevision(injected.metadata);
  if (requestedByNamespace((await readNamespaceLabels(cluster, namespace)) ?? {}) === revision) return true;
  if (injected.metadata.labels?.[revisionKey] !== revision) return false;
  const other = await newPod(cluster, pod, { namespace, revision: noInjector });
  return other === undefined || destinationOf(other) === undefined;
}

/** The revision that a tag stands for. Undefined if there is no such tag, or the user may not list webhook configurations. */
export async function readTaggedRevision(cluster: ApiServer, tag: string): Promise<string | undefined> {
  const selector = encodeURIComponent(`${revisionTagKey}=${tag}`);
  const path = `/apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations?labelSelector=${selector}`;
  const { status, body } = await cluster.send({ method: 'GET', path });
  if (status !== 200) return undefined;
  return (body as { readonly items?: readonly Pick<Pod, 'metadata'>[] }).items?.[0]?.metadata.labels?.[revisionKey];
}

/** Why a new pod gets no proxy. */
export async function withoutProxy(cluster: Cluster, { namespace, revision }: Wanted): Promise<Refusal> {
  const labels = (await readNamespaceLabels(cluster, namespace)) ?? {};
  return switchesInjectionOff(labels) ? injectionOff(namespace) : notServed(revision);
}

/** Why a new pod does not get the requested revision. Nothing shows here whether an injector serves that one. */
export async function overridden(
  cluster: Cluster,
  injected: Pod,
  namespace: string,
  revision: string,
): Promise<Refusal> {
  const actual = injectedRevision(injected.metadata) ?? 'another revision';
  const { because, hint, cause } = await sourceOf(cluster, injected, { namespace, label: revision, revision });
  return {
    cause,
    because: `new pods of namespace ${namespace} get ${actual}, because ${because}`,
    hint: `check that ${revision} is installed, then ${hint}`,
  };
}

interface Asked {
  readonly namespace: string;
  /** The label with which the pod was created. */
  readonly label: string | undefined;
  /** The revision that it should get. */
  readonly revision: string;
}

/** What gave a new pod its revision, and how to change that. */
export async function sourceOf(
  cluster: Cluster,
  { metadata }: Pod,
  { namespace, label: asked, revision }: Asked,
): Promise<Refusal & { readonly hint: string }> {
  const label = metadata.labels?.[revisionKey];
  if (label !== asked && label === injectedRevision(metadata))
    return {
      because: 'Krispr gives them that label',
      hint: "edit rollouts.yml. If it is right, see the workload's Events and run `fairway doctor`",
    };
  const labels = await readNamespaceLabels(cluster, namespace);
  // If both labels name the same revision, the namespace's label decides.
  const followsOwnLabel = label !== undefined && label === injectedRevision(metadata);
  const isNamespaceUnlabelled = labels !== undefined && overridingLabel(labels) === undefined;
  if (isNamespaceUnlabelled || (followsOwnLabel && requestedByNamespace(labels ?? {}) !== label))
    return workloadSource(label);
  return {
    cause: 'namespace-label',
    because: 'the label of the namespace says so',
    hint: relabelHint(namespace, revision, labels),
  };
}

function workloadSource(label: string | undefined): Refusal & { readonly hint: string } {
  if (label === undefined)
    return { because: `their workload has no label ${revisionKey}`, hint: 'add it to the manifest, and deploy' };
  const hint =
    "change it in rollouts.yml or the manifest, and deploy. If Krispr should replace it, see the workload's Events and run `fairway doctor`";
  return { because: `their workload has the label ${revisionKey}=${label}`, hint };
}

/** Undefined if the user may not read the namespace. */
export async function readNamespaceLabels(cluster: ApiServer, namespace: string): Promise<Labels | undefined> {
  const { status, body } = await cluster.send({ method: 'GET', path: `/api/v1/namespaces/${namespace}` });
  return status === 200 ? ((body as Partial<Pod>).metadata?.labels ?? {}) : undefined;
}

export function isWebhookFailure(error: unknown): error is TransientError {
  return error instanceof TransientError && error.message.includes('failed calling webhook');
}
