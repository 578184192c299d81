// Findings about the pod templates of workloads: those whose next pods get no proxy, those with a retired revision, and selectors that keep a
// workload on its revision.
import { unreachedHint } from '../../rollout/reach/index.ts';
import type { Problem } from '../../std/errors.ts';
import {
  forTemplate,
  injectKey,
  injectValueProblem,
  type Labels,
  membershipOf,
  rejectionProblems,
  revisionKey,
  type Selecting,
  serviceMatch,
  systemNamespaces,
  versionOfRevision,
} from '../../workload/index.ts';
import type { RuleFacts, WorkloadFacts } from './aging.ts';
import { type Injector, matching, namedRevisions, revisionBehind } from './configuration.ts';

/** What decides about the sidecar of a new pod. */
export interface Injection {
  readonly injectors: readonly Injector[];
  /** The labels of a namespace. */
  readonly labelsOf: (namespace: string) => Labels;
  readonly hasKrispr: boolean;
  /** Krispr runs only as a policy, which does not know the served revisions. */
  readonly isPolicy?: boolean;
  readonly rules: RuleFacts | undefined;
  /** The selectors of Services that contain the revision label. Krispr does not change the label of their pods. */
  readonly selectingServices?: readonly Selecting[] | undefined;
}

export function templateFindings(workload: WorkloadFacts, injection: Injection): readonly Problem[] {
  const { key: path, selectsRevision, revision, isOutside } = workload;
  const contained = containedProxy(workload, injection);
  // The selector matters only in the mesh. That of istiod contains the revision, too.
  if (isOutside === true) return at(path, contained);
  const always = [...(selectsRevision ? [selectorProblem] : []), ...contained];
  const { kind, because } = membershipOf({ namespace: { labels: injection.labelsOf(workload.namespace) } });
  // Injectors follow a revision label in ambient namespaces too, but Krispr does not correct it there.
  if (because === 'ambient' && revision !== undefined) {
    const hint = `change the label ${revisionKey} in its manifest: Fairway does not change workloads of ambient namespaces`;
    const found = unusable(revision, workload, { ...injection, hasKrispr: false });
    return at(path, [...always, ...found.map((problem) => ({ ...problem, hint }))]);
  }
  if (kind === 'out') return at(path, contained);
  const label = revision === undefined ? unselected(workload, injection) : unusable(revision, workload, injection);
  return at(path, [...always, ...label, ...ofValues(workload, injection)]);
}

/** Values that versions of Istio treat differently. */
function ofValues(workload: WorkloadFacts, injection: Injection): readonly Problem[] {
  const { namespace, injectValue, rejections } = workload;
  const { rules, injectors } = injection;
  const ofLabel = injectValue === undefined ? [] : [injectValueProblem(injectValue)];
  if (rejections === undefined || !(isInjected(workload, injection) || isLabelledByKrispr(workload, injection)))
    return ofLabel;
  // Every installed revision counts, because people run `doctor` before they edit rollouts.yml.
  const revisions = [rules?.revisionOf(namespace) ?? '', ...injectors.map(({ revision }) => revision)];
  return [...ofLabel, ...rejectionProblems(rejections, revisions.map(rules?.versionOf ?? versionOfRevision))];
}

function at(path: string, problems: readonly Problem[]): readonly Problem[] {
  return problems.map((problem) => ({ ...problem, path }));
}

/** A proxy in the template that no injector replaces. It needs its control plane. */
function containedProxy(workload: WorkloadFacts, injection: Injection): readonly Problem[] {
  const { templateProxy: revision, isOutside } = workload;
  if (revision === undefined || (isOutside !== true && isInjected(workload, injection))) return [];
  const isRetired = injection.rules?.isRetired(revision) === true;
  if (!isRetired && injection.injectors.some((each) => each.revision === revision)) return [];
  const message = `its template contains a proxy of ${revision}, which ${isRetired ? 'is retired' : 'no injector serves'}`;
  return [
    { code: 'revision-in-use', severity: 'warning', message, hint: 'inject or install it again with another revision' },
  ];
}

/** A revision that is retired, or that no injector serves. */
function unusable(label: string, workload: WorkloadFacts, injection: Injection): readonly Problem[] {
  const { injectors, rules } = injection;
  const revision = revisionBehind(injectors, label);
  const isRetired = rules?.isRetired(revision) === true;
  const isNamed = namedRevisions(injectors).includes(label);
  if (isNamed && !isRetired) return [];
  const name = revision === label ? `revision ${label || '""'}` : `revision tag ${label}, which stands for ${revision}`;
  const state = `its template has ${name}, ${isRetired ? 'which is retired' : 'which no injector serves'}`;
  const problem = { code: 'revision-in-use', severity: 'warning', message: state } as const;
  if (revision !== label)
    return [{ ...problem, hint: `Krispr keeps a tag, so a restart does not help: ${unreachedHint('tag')}` }];
  if (label === '' ? isLabelledByKrispr(workload, injection) : isCorrected(workload, injection))
    return [
      { ...problem, hint: 'Krispr corrects the label of new pods; the next deploy from CI corrects the template' },
    ];
  const hint = 'deploy it with a revision that an injector serves: fairway mutate writes the label';
  if (isInjected(workload, injection)) return [{ ...problem, hint }];
  return [{ ...problem, severity: 'error', message: `${state}: new pods start without a proxy`, hint }];
}

/** A template that asks for a sidecar without naming a revision, as gateways do, needs the default revision. */
function unselected(workload: WorkloadFacts, injection: Injection): readonly Problem[] {
  const asks = workload.podLabels?.[injectKey] === 'true';
  if (!asks || isLabelledByKrispr(workload, injection) || isInjected(workload, injection)) return [];
  return [
    {
      code: 'injection-unserved',
      severity: 'error',
      message: `no injector serves ${injectKey}=true without ${revisionKey}: new pods start without a proxy`,
      hint: `add the label ${revisionKey} to its template, or set the default revision tag`,
    },
  ];
}

function isInjected(workload: WorkloadFacts, injection: Injection): boolean {
  return injectorsFor(workload, injection).length > 0;
}

/** Those that select a pod with the labels of the template. */
export function injectorsFor(
  { namespace, revision, podLabels }: WorkloadFacts,
  { injectors, labelsOf }: Injection,
): readonly Injector[] {
  const labels = podLabels ?? (revision === undefined ? {} : { [revisionKey]: revision });
  return matching(injectors, labelsOf(namespace), labels);
}

/** For a workload that no injector selects: whether its pods get a sidecar because of Krispr. */
export function isLabelledByKrispr(workload: WorkloadFacts, injection: Injection): boolean {
  const { namespace, revision } = workload;
  if (membershipOf({ namespace: { labels: injection.labelsOf(namespace) } }).kind === 'out') return false;
  // Krispr treats an empty label as a missing one.
  const isInMesh = (revision ?? '') !== '' || injection.rules?.labelsUnlabelled(namespace) === true;
  return isInMesh && isCorrected(workload, injection);
}

/** Whether Krispr gives new pods of the workload a revision that an injector serves. */
function isCorrected(workload: WorkloadFacts, injection: Injection): boolean {
  const { namespace, selectsRevision, podLabels = {} } = workload;
  const { selectingServices = [], isPolicy = false } = injection;
  const matches = selectingServices
    .filter((each) => each.namespace === namespace)
    .map(({ selector }) => serviceMatch(forTemplate(selector, podLabels).matchLabels ?? {}, podLabels));
  const countsPossible = isPolicy || isInjected(workload, injection);
  const isSelected = matches.includes('certain') || (countsPossible && matches.includes('possible'));
  const keepsLabel = workload.hasManualSelector === true && (workload.revision ?? '') !== '';
  return !selectsRevision && !keepsLabel && !isSelected && assignsServed(namespace, injection);
}

/** Whether Krispr can give new pods of the namespace a revision that an injector serves. Without rollouts.yml, ordinary namespaces count as assigned. */
export function assignsServed(
  namespace: string,
  { injectors, hasKrispr, rules }: Omit<Injection, 'labelsOf'>,
): boolean {
  if (!hasKrispr) return false;
  if (rules === undefined) return !systemNamespaces.has(namespace);
  const desired = rules.revisionOf(namespace);
  return desired !== undefined && namedRevisions(injectors).includes(desired) && !rules.isRetired(desired);
}

const selectorProblem: Problem = {
  code: 'selector-has-revision',
  severity: 'error',
  message: 'its selector contains istio.io/rev, so its pods can never get another revision',
  hint: 'a selector cannot be changed: recreate the workload without the label in it',
};
