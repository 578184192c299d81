// The way from the label of a namespace to revision labels on its workloads. Injectors ignore the label of a pod while its namespace has one, and
// a pod without either label gets no sidecar. So the label of a namespace can go only after each workload there has its own.
// Some pods have no template to look at: those of Helm's hooks, of operators, and of the next deploy without `fairway mutate`. Krispr labels them.

import { compareCodePoints } from '../../std/order.ts';
import {
  type Labels,
  losingNamespace,
  mayHaveSidecars,
  membershipOf,
  type NamespaceSelection,
  overridingKeys,
  revisionKey,
  selectableLabels,
  withoutOverriding,
} from '../../workload/index.ts';
import { type Injector, matching } from '../injectors/index.ts';
import { type Coverage, type CoverageFacts, coverageOf } from './coverage.ts';

/** The pod template of a workload, also of one without pods. */
export interface PodTemplate {
  /** namespace/Kind/name */
  readonly workload: string;
  readonly namespace: string;
  readonly labels: Labels;
}

export interface AdoptionFacts extends CoverageFacts {
  readonly namespaces: readonly { readonly name: string; readonly labels: Labels }[];
  /** Of workloads that can have a sidecar. */
  readonly templates: readonly PodTemplate[];
  readonly selections?: readonly NamespaceSelection[];
  /** Gateways of an istiod without a revision label: namespace/Gateway/name. */
  readonly unlabelledGateways?: readonly string[];
}

/**
 * `label`: deploy the workloads with their own label. `serve`: no injector serves the label of a workload. `cover`: let Krispr label the pods that
 * have none. `gateway`: label the Gateways. `select`: change selectors that need the label. `remove`: remove the label of the namespace.
 * `ambient` comes first: choose one mode, because neither `fairway mutate` nor Krispr labels the pods of an ambient namespace.
 */
export type Step = 'ambient' | 'label' | 'serve' | 'gateway' | 'select' | 'cover' | 'remove' | 'done';

export interface Adoption {
  readonly namespace: string;
  /** The labels of the namespace that decide about its pods, as key=value. */
  readonly namespaceLabels: readonly string[];
  readonly workloads: number;
  /** Workloads whose template has a revision label. */
  readonly labelled: number;
  /** The next step. */
  readonly step: Step;
  /** The objects that the step is about: namespace/Kind/name. */
  readonly affected: readonly string[];
  readonly coverage: Coverage;
  /** The revisions of new pods: now, and without the labels of the namespace. */
  readonly now: readonly string[];
  readonly after: readonly string[];
}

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
  const coverage = coverageOf(name, facts);
  // Unless the namespace or Krispr gives each pod a sidecar, only workloads that request one belong to the mesh.
  const isAllIn = isLabelled || coverage.kind !== 'off';
  const templates = candidates.filter((each) => isAllIn || hasRevision(each) || revisionsNow(each).length > 0);
  if (!isLabelled && templates.length === 0) return undefined;
  const unserved = templates.filter((each) => revisionsThen(each).length === 0);
  const gateways = revisionKey in labels ? gatewaysIn(name, facts) : [];
  const selecting = losingNamespace(facts.selections ?? [], { before, after });
  const isAmbient = membershipOf({ namespace: { name, labels } }).because === 'ambient';
  const step = nextStep({ templates, unserved, gateways, selecting, isLabelled, isAmbient, coverage });
  const revisions = { now: unique(templates.flatMap(revisionsNow)), after: unique(templates.flatMap(revisionsThen)) };
  const labelled = templates.filter(hasRevision).length;
  return { namespace: name, namespaceLabels, workloads: templates.length, labelled, ...step, coverage, ...revisions };
}

/** The revisions that inject the pods of a template in a namespace with these labels. */
function revisionsIn(labels: Labels, injectors: readonly Injector[]): (template: PodTemplate) => readonly string[] {
  return (template) => matching(injectors, labels, template.labels).map(({ revision }) => revision);
}

function gatewaysIn(namespace: string, { unlabelledGateways = [] }: AdoptionFacts): readonly string[] {
  return unlabelledGateways.filter((key) => key.startsWith(`${namespace}/`));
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
  readonly isAmbient: boolean;
  readonly coverage: Coverage;
}

function nextStep(progress: Progress): Pick<Adoption, 'step' | 'affected'> {
  const { templates, unserved, gateways, selecting, isLabelled, isAmbient, coverage } = progress;
  if (isAmbient) return { step: 'ambient', affected: [] };
  const unlabelled = templates.filter((each) => !hasRevision(each));
  if (unlabelled.length > 0) return { step: 'label', affected: workloadsOf(unlabelled) };
  if (unserved.length > 0) return { step: 'serve', affected: workloadsOf(unserved) };
  if (gateways.length > 0) return { step: 'gateway', affected: gateways };
  if (selecting.length > 0) return { step: 'select', affected: selecting };
  if (!isLabelled) return { step: coverage.kind === 'failing' ? 'cover' : 'done', affected: [] };
  return { step: coverage.kind === 'covered' ? 'remove' : 'cover', affected: [] };
}

function hasRevision({ labels }: PodTemplate): boolean {
  return (labels[revisionKey] ?? '') !== '';
}

function workloadsOf(templates: readonly PodTemplate[]): readonly string[] {
  return unique(templates.map(({ workload }) => workload));
}

function unique(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)].sort(compareCodePoints);
}
