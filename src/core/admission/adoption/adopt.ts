// The way from the label of a namespace to revision labels on its workloads. Injectors ignore the label of a pod while its namespace has one, and
// a pod without either label gets no sidecar. So the label of a namespace can go only after each workload there has its own.
// Some pods have no template to look at: those of Helm's hooks, of operators, and of the next deploy without `fairway mutate`. Krispr labels them.

import { compareCodePoints } from '../../std/order.ts';
import {
  type Labels,
  losingNamespace,
  mayHaveSidecars,
  overridingKeys,
  revisionKey,
  selectableLabels,
  withoutOverriding,
} from '../../workload/index.ts';
import { type Injector, matching } from '../injectors/index.ts';
import type { Adoption, AdoptionFacts, PodTemplate } from './adoption.ts';
import { coverageOf } from './coverage.ts';
import {
  ambientStep,
  hasRevision,
  nextStep,
  unique,
  withConfiguration,
  withOldAgents,
  withRejections,
  withSidecarKinds,
} from './next-step.ts';

/** One result for each namespace that has sidecars, or whose label requests them. */
export function adopt(facts: AdoptionFacts): readonly Adoption[] {
  const templates = Map.groupBy(facts.templates, ({ namespace }) => namespace);
  return [...facts.namespaces]
    .sort((a, b) => compareCodePoints(a.name, b.name))
    .flatMap((namespace) => adoptionOf(namespace, templates.get(namespace.name) ?? [], facts) ?? []);
}

/** Whether the result of a dry run can change the step. */
export function needsDryRun({ step, coverage }: Adoption): boolean {
  return coverage.kind === 'untried' && (step === 'cover' || step === 'done');
}

/** Whether the next step changes the revision of some pods, so that `configuration`, `silent` and `sidecarKinds` can change the step. */
export function needsConfiguration({ step, now, after }: Adoption): boolean {
  return step === 'remove' && new Set([...now, ...after]).size > 1;
}

function adoptionOf(
  { name, labels }: AdoptionFacts['namespaces'][number],
  candidates: readonly PodTemplate[],
  facts: AdoptionFacts,
): Adoption | undefined {
  if (!mayHaveSidecars({ name, labels })) return undefined;
  const before = selectableLabels({ name, labels });
  const after = withoutOverriding(before);
  const revisionsNow = revisionsIn(before, facts.injectors);
  const revisionsThen = revisionsIn(after, facts.injectors);
  const namespaceLabels = overridingKeys.flatMap((key) => (labels[key] === undefined ? [] : [`${key}=${labels[key]}`]));
  const isLabelled = namespaceLabels.length > 0;
  const coverage = coverageOf(name, after, facts);
  // Unless the namespace or Krispr gives each pod a sidecar, only workloads that request one belong to the mesh.
  const isAllIn = isLabelled || coverage.kind !== 'off';
  const templates = candidates.filter((each) => isAllIn || hasRevision(each) || revisionsNow(each).length > 0);
  if (!isLabelled && templates.length === 0) return undefined;
  const operatorPods = isLabelled ? (facts.operatorPods ?? []).filter((each) => each.namespace === name) : [];
  const ofKrispr = isLabelled ? labelledByKrispr(name, [...templates, ...operatorPods], facts) : [];
  // Krispr sets no revision that is not installed, but it does not know whether an injector is down.
  const relabelled = ofKrispr.filter((each) => each.workload !== '' && revisionsThen(each).length > 0);
  const unserved = [...templates, ...operatorPods, ...relabelled].filter((each) =>
    revisionsThen(each).every((revision) => facts.silent?.includes(revision)),
  );
  const gateways = revisionKey in labels ? gatewaysIn(name, facts) : [];
  const selecting = losingNamespace(facts.selections ?? [], { before, after });
  const [change, progress] = [
    { name, labels, revisionsNow, revisionsThen },
    { templates, unserved, gateways, selecting, isLabelled, coverage },
  ];
  const newPods = [...templates, ...operatorPods, ...ofKrispr];
  const unpinned = withOldAgents(nextStep(progress), newPods, change, facts);
  const withRelabelled = [...templates, ...relabelled];
  const unguarded = facts.isPolicy === true ? withRelabelled : templates;
  const first = withRejections(withSidecarKinds(unpinned, withRelabelled, change, facts), unguarded, change, facts);
  const step =
    ambientStep(change, progress, facts) ??
    withConfiguration(first, [...newPods, ...successorsIn(name, facts)], change, facts);
  const revisions = { now: unique(newPods.flatMap(revisionsNow)), after: unique(newPods.flatMap(revisionsThen)) };
  const labelled = templates.filter(hasRevision).length;
  return { namespace: name, namespaceLabels, workloads: templates.length, labelled, ...step, coverage, ...revisions };
}

/** Krispr can give the revision of rollouts.yml to each new pod, also to one that has no template here. */
function labelledByKrispr(
  namespace: string,
  templates: readonly PodTemplate[],
  { hasKrispr, rules, indirectTemplates = [] }: AdoptionFacts,
): readonly PodTemplate[] {
  const revision = rules?.revisionOf(namespace);
  if (!hasKrispr || revision === undefined) return [];
  const others = [
    { workload: '', namespace, labels: {} },
    ...indirectTemplates.filter((each) => each.namespace === namespace),
  ];
  return [...templates, ...others].map((each) => ({ ...each, labels: { ...each.labels, [revisionKey]: revision } }));
}

/** The next pods are assumed to get the labels of the running ones. Without a revision label, only Krispr gives them a sidecar. */
function successorsIn(namespace: string, facts: AdoptionFacts): readonly PodTemplate[] {
  const running = (facts.runningLabels?.get(namespace) ?? []).map(({ labels }) => ({
    workload: '',
    namespace,
    labels,
  }));
  return [...running.filter(hasRevision), ...labelledByKrispr(namespace, running, facts)];
}

/** The revisions that inject the pods of a template in a namespace with these labels. */
function revisionsIn(labels: Labels, injectors: readonly Injector[]): (template: PodTemplate) => readonly string[] {
  return (template) => matching(injectors, labels, template.labels).map(({ revision }) => revision);
}

function gatewaysIn(namespace: string, { unlabelledGateways = [] }: AdoptionFacts): readonly string[] {
  return unlabelledGateways.filter((key) => key.startsWith(`${namespace}/`));
}
