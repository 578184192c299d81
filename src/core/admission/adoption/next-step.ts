// Chooses the first step that a namespace still needs.
import { proxyVersions } from '../../rollout/fleet/index.ts';
import { proxyObstacle } from '../../rollout/reach/index.ts';
import { compareCodePoints } from '../../std/order.ts';
import {
  type ChangedPods,
  gatewaysWithoutRoutes,
  isConfiguration,
  type Labels,
  lostSelections,
  membershipOf,
  needsKindAnnotation,
  revisionKey,
  startsForwardingHooks,
  startsRejecting,
} from '../../workload/index.ts';
import { revisionBehind } from '../injectors/index.ts';
import type { Adoption, AdoptionFacts, PodTemplate } from './adoption.ts';
import type { Coverage } from './coverage.ts';

type NextStep = Pick<Adoption, 'step' | 'affected'>;

/** A namespace, and the revisions of new pods with and without its labels. */
interface Change {
  readonly name: string;
  readonly labels: Labels;
  readonly revisionsNow: (template: PodTemplate) => readonly string[];
  readonly revisionsThen: (template: PodTemplate) => readonly string[];
}

/** An ambient namespace may lose its labels with this step, so nothing may depend on them. */
export function ambientStep(
  change: Change,
  progress: Progress,
  { ambientTemplates = [] }: AdoptionFacts,
): NextStep | undefined {
  const { name, labels, revisionsNow, revisionsThen } = change;
  if (membershipOf({ namespace: { name, labels } }).because === 'ambient')
    return dependentStep(progress) ?? { step: 'ambient', affected: [] };
  const losing = ambientTemplates.filter(
    (each) => each.namespace === name && revisionsNow(each).length > revisionsThen(each).length,
  );
  return losing.length === 0 ? undefined : { step: 'ambient', affected: workloadsOf(losing) };
}

/** istiod ignores an object whose label names another revision. A selector with the old label loses the pods that Krispr relabels. */
export function withConfiguration(
  next: NextStep,
  templates: readonly PodTemplate[],
  change: Change,
  facts: AdoptionFacts,
): NextStep {
  const { configuration = [], rules } = facts;
  if (next.step !== 'remove' || configuration.length === 0) return next;
  const proxies = templates.map((each): ChangedPods => {
    const labelsWith = ([revision = '']: readonly string[]): Labels => ({ ...each.labels, [revisionKey]: revision });
    return {
      namespace: each.namespace,
      before: labelsWith(change.revisionsNow(each)),
      after: labelsWith(change.revisionsThen(each)),
    };
  });
  const versions = { ...proxyVersions(undefined), ...(rules && { versionOf: rules.versionOf }) };
  const lost = [...Map.groupBy(configuration, isConfiguration)].flatMap(([isByProxy, some]) =>
    lostSelections(some, isByProxy ? proxies : relabelledPods(templates, facts), versions),
  );
  const affected = unique(lost.map(({ selecting: { namespace, kind, name } }) => `${namespace}/${kind}/${name}`));
  return affected.length === 0 ? next : { step: 'configure', affected };
}

/** The pods that need another label once their namespace has none. A revision tag stays, except in a hold. */
function relabelledPods(
  templates: readonly PodTemplate[],
  { rules, injectors }: AdoptionFacts,
): readonly ChangedPods[] {
  return templates.filter(hasRevision).flatMap(({ namespace, labels: before }) => {
    const from = before[revisionKey] ?? '';
    const to = rules?.revisionOf(namespace) ?? from;
    const stays = from === to || (revisionBehind(injectors, from) !== from && rules?.isHeld?.(namespace) !== true);
    return stays ? [] : { namespace, before, after: { ...before, [revisionKey]: to } };
  });
}

/** An old agent does not start with forwarded hooks: those of the next istiod, or those that were injected into the template. */
export function withOldAgents(
  next: NextStep,
  templates: readonly PodTemplate[],
  { revisionsNow, revisionsThen }: Change,
  { rules }: AdoptionFacts,
): NextStep {
  const versionOf = ([revision = '']: readonly string[]) => (rules ?? proxyVersions(undefined)).versionOf(revision);
  if (next.step !== 'remove') return next;
  const changes = templates
    .filter((each) => each.hasOutdatedAgent ?? each.forwardsHooks)
    .filter((each) => revisionsNow(each)[0] !== revisionsThen(each)[0])
    .map((each) => ({ ...each, from: versionOf(revisionsNow(each)), to: versionOf(revisionsThen(each)) }));
  const pinned = changes.filter((each) => each.hasOutdatedAgent === true && startsForwardingHooks(each));
  if (pinned.length > 0) return { step: 'unpin', affected: workloadsOf(pinned) };
  const injected = changes.filter((each) => proxyObstacle(each, each.to) === 'proxy-too-new');
  return injected.length === 0 ? next : { step: 'uninject', affected: workloadsOf(injected) };
}

/** Krispr does not help a pod whose own label names the revision that rejects it, or that ignores its Gateway. */
export function withRejections(
  next: NextStep,
  templates: readonly PodTemplate[],
  { name, labels, revisionsNow, revisionsThen }: Change,
  { rules, injectors, manualGateways = [], rejectedTemplates = [], rejectingNamespaces }: AdoptionFacts,
): NextStep {
  if (next.step !== 'remove') return next;
  if (rejectingNamespaces?.includes(name)) return { step: 'admit', affected: [] };
  const { versionOf } = rules ?? proxyVersions(undefined);
  const changes = templates
    .map((each) => ({ ...each, from: revisionsNow(each)[0] ?? '', to: revisionsThen(each)[0] ?? '' }))
    .filter(({ from, to }) => from !== to);
  const own = manualGateways.filter(({ namespace }) => namespace === name);
  const mesh = { labels, versionOf, revisionBehind: (label: string) => revisionBehind(injectors, label) };
  const ignored = unique(changes.map(({ to }) => to)).flatMap((to) => gatewaysWithoutRoutes(own, to, mesh));
  if (ignored.length > 0)
    return { step: 'copy', affected: unique(ignored.map((each) => `${name}/Gateway/${each.name}`)) };
  const failing = changes.filter(({ rejections, from, to }) =>
    startsRejecting(rejections, { from: versionOf(from), to: versionOf(to) }),
  );
  const rejected = [...rejectedTemplates.filter((key) => key.startsWith(`${name}/`)), ...workloadsOf(failing)];
  return rejected.length === 0 ? next : { step: 'repair', affected: unique(rejected) };
}

/** Krispr keeps the kind of sidecar for only some of these pods, because it guesses the kinds from versions. */
export function withSidecarKinds(
  next: NextStep,
  templates: readonly PodTemplate[],
  { revisionsNow, revisionsThen }: Change,
  facts: AdoptionFacts,
): NextStep {
  if (next.step !== 'remove') return next;
  const failing = templates.filter((each) => {
    const [[from = ''], [to = '']] = [revisionsNow(each), revisionsThen(each)];
    return needsKindAnnotation({ ...each, kind: each.workload.split('/')[1] ?? '' }, { from, to }, facts);
  });
  if (failing[0] === undefined) return next;
  const wasNative = facts.sidecarKinds?.get(revisionsNow(failing[0])[0] ?? '') === true;
  return { step: wasNative ? 'keep-native' : 'keep-classic', affected: workloadsOf(failing) };
}

interface Progress {
  readonly templates: readonly PodTemplate[];
  /** Those that no injector selects after the labels of the namespace have gone. */
  readonly unserved: readonly PodTemplate[];
  /** Gateways that have their revision from the namespace. */
  readonly gateways: readonly string[];
  /** Objects that select the namespace by the labels that go. */
  readonly selecting: readonly string[];
  readonly isLabelled: boolean;
  readonly coverage: Coverage;
}

export function nextStep(progress: Progress): NextStep {
  const { templates, unserved, isLabelled, coverage } = progress;
  const unlabelled = templates.filter((each) => !hasRevision(each));
  if (unlabelled.length > 0) return { step: 'label', affected: workloadsOf(unlabelled) };
  if (unserved.length > 0) return { step: 'serve', affected: workloadsOf(unserved) };
  const dependent = dependentStep(progress);
  if (dependent !== undefined) return dependent;
  if (!isLabelled) return { step: coverage.kind === 'failing' ? 'cover' : 'done', affected: [] };
  return { step: coverage.kind === 'covered' ? 'remove' : 'cover', affected: [] };
}

/** The step for objects that depend on the labels of the namespace. */
function dependentStep({ gateways, selecting }: Progress): NextStep | undefined {
  if (gateways.length > 0) return { step: 'gateway', affected: gateways };
  return selecting.length > 0 ? { step: 'select', affected: selecting } : undefined;
}

export function hasRevision({ labels }: PodTemplate): boolean {
  return (labels[revisionKey] ?? '') !== '';
}

function workloadsOf(templates: readonly PodTemplate[]): readonly string[] {
  return unique(templates.map(({ workload }) => workload));
}

export function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)].sort(compareCodePoints);
}
