// Krispr's answer to an admission review, and the facts to log and count. Every review that can be answered is allowed.

import { outsideMesh, type PatchOperation, type Subject } from '../../rollout/mutate/index.ts';
import { asObject, isObject, type JsonObject, textAt } from '../../std/json.ts';
import { brokenAgentReason, limitName, revisionKey, textMap, versionOfRevision } from '../../workload/index.ts';
import { decide } from './decide.ts';
import type { OwnerFacts } from './deploy-age.ts';
import { type Answer, type PassReason, type PodRequest, readReview } from './envelope.ts';
import { type GuardContext, guardPod } from './guard.ts';
import { type HarmContext, harmTest } from './harm.ts';
import { controllerOf, type OwnerReference } from './owner.ts';
import { changeOf, requestedIn } from './pod-change.ts';
import { podSubject } from './pod-subject.ts';
import type { ProvenKinds } from './proven-kinds.ts';
import { type Origin, type Rejections, templateHashOf } from './rejections.ts';
import type { Selectors } from './selection.ts';
import type { Served } from './served.ts';
import type { Verdict } from './verdict.ts';

/** What the server has read before the review. All lookups are in memory. */
export interface ReviewContext extends GuardContext, HarmContext {
  readonly served: Served | undefined;
  readonly selectors?: Selectors | undefined;
  readonly rejections?: Pick<Rejections, 'has' | 'hasRejectedFallback' | 'hasKeptKind' | 'hasGuarded'> | undefined;
  readonly provenKinds?: Pick<ProvenKinds, 'of'> | undefined;
  /** A dry run must not record when an owner was first seen. */
  readonly ownersOf: (
    controller: OwnerReference | undefined,
    request: Pick<PodRequest, 'namespace' | 'dryRun'>,
  ) => OwnerFacts;
}

export type Outcome =
  | { readonly kind: 'malformed'; readonly message: string }
  | { readonly kind: 'pass'; readonly because: PassReason; readonly answer: Answer }
  | {
      readonly kind: 'decided';
      readonly verdict: Verdict;
      readonly answer: Answer;
      readonly summary: ReviewSummary;
      readonly origin: Origin | undefined;
      /** The pod's label, if it gets the kind of sidecar of its predecessors. */
      readonly keepsKindWith: string | undefined;
    };

/** For logs and Events. */
export interface ReviewSummary {
  /** "namespace/name"; a generated name ends in "*". */
  readonly pod: string;
  /** "Kind/name" of the topmost known owner. */
  readonly workload: string;
  readonly dryRun: boolean;
  /** The shutdown guard changed the pod. */
  readonly guarded: boolean;
}

/** Every parsed body has an outcome. */
export function reviewKrispr(body: unknown, context: ReviewContext, nowMs: number): Outcome {
  const incoming = readReview(body);
  if (incoming.kind === 'malformed') return incoming;
  if (incoming.kind === 'pass') {
    const warnings = incoming.because === 'object' ? ['krispr: the pod could not be read, so it is not changed'] : [];
    const answer = { uid: incoming.uid, patch: [], warnings, audit: {} };
    return { kind: 'pass', because: incoming.because, answer };
  }
  return reviewPod(incoming.request, context, nowMs);
}

function reviewPod(request: PodRequest, context: ReviewContext, nowMs: number): Outcome {
  const { uid, namespace, pod, dryRun } = request;
  const metadata = asObject(pod['metadata']);
  const controller = controllerOf(metadata);
  const labels = textMap(metadata['labels']);
  const label = limitName(labels[revisionKey]);
  const origin = controller && { ...controller, namespace, templateHash: templateHashOf(labels) };
  let found: OwnerFacts | undefined;
  const owners = (): OwnerFacts => (found ??= context.ownersOf(controller, request));
  const subject = podSubject(namespace, pod);
  const isOutside = outsideMesh(subject, context.namespaceLabels) !== undefined;
  const { rules, served, holds, selectors, injects = () => false } = context;
  const verdict = decide(
    {
      namespace,
      label: label === '' ? undefined : label,
      labels,
      isOutside,
      requested: requestedIn(namespace, context),
      owners,
      breaksWith: breakTest(subject, label, rules),
      isInjected: (to) => injects(namespace, to === undefined ? labels : { ...labels, [revisionKey]: to }),
      harmOf: harmTest({ pod: subject, controller: origin, owners }, context, nowMs),
    },
    { rules, served, holds, selectors, nowMs },
  );
  const revision = verdict.kind === 'label' ? verdict.revision : undefined;
  const change = changeOf({ subject, origin, label }, verdict, context, nowMs);
  const wasRejected = origin !== undefined && context.rejections?.hasGuarded(origin, nowMs) === true;
  const guard = guardPod(subject, revision, context, { wasRejected, staysUnguarded: change.staysUnguarded === true });
  const notes = [...(verdict.note === undefined ? [] : [verdict.note]), ...change.warnings, ...guard.warnings];
  const guarded = guard.patch.length > 0;
  const warnings = notes.map((text) => `krispr: ${text}`);
  const answer = { uid, patch: joinPatches(change.patch, guard.patch), warnings, audit: audit(verdict, guarded) };
  const workload = workloadName(metadata, controller, owners);
  return {
    kind: 'decided',
    verdict,
    answer,
    origin,
    keepsKindWith: change.isProven === true ? (revision ?? label) : undefined,
    summary: { pod: podName(namespace, metadata), workload, dryRun, guarded },
  };
}

function breakTest(pod: Subject, label: string, { versionOf = versionOfRevision }: ReviewContext['rules']) {
  const at = (path: readonly string[]) => pod.at('template', path);
  return (revision: string) => brokenAgentReason(at, { from: versionOf(label), to: versionOf(revision) });
}

/** Each part is computed for the original pod, so two can add the same map. The second would replace the first. */
function joinPatches(first: readonly PatchOperation[], second: readonly PatchOperation[]): readonly PatchOperation[] {
  const joined = second.map((each) => {
    const earlier = first.find(({ path }) => path === each.path);
    if (earlier?.op !== 'add' || each.op !== 'add' || !isObject(earlier.value) || !isObject(each.value)) return each;
    return { ...each, value: { ...earlier.value, ...each.value } };
  });
  return [...first, ...joined];
}

function audit(verdict: Verdict, guarded: boolean): Record<string, string> {
  const guard: Record<string, string> = guarded ? { 'shutdown-guard': 'added' } : {};
  if (verdict.kind === 'leave') return { verdict: `leave ${verdict.because}`, ...guard };
  const revision = `${verdict.from ?? '(none)'} -> ${verdict.revision}`;
  return { verdict: `label ${verdict.because}`, revision, ...guard };
}

function podName(namespace: string, metadata: JsonObject): string {
  const name = textAt(metadata, 'name');
  if (name !== undefined && name !== '') return `${namespace}/${limitName(name)}`;
  return `${namespace}/${limitName(textAt(metadata, 'generateName'))}*`;
}

function workloadName(metadata: JsonObject, controller: OwnerReference | undefined, owners: () => OwnerFacts): string {
  if (controller === undefined) return `Pod/${podName('', metadata).slice(1)}`;
  const { chain, end } = owners();
  const top = end.kind === 'top' ? (chain.at(-1) ?? controller) : end.reference;
  return `${top.kind}/${top.name}`;
}
