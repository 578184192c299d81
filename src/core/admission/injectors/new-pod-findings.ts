// Findings about workloads whose new pods are rejected, or stop working with the kind of sidecar that they get.
import type { Problem } from '../../std/errors.ts';
import {
  defaultKindChange,
  initContainerProblem,
  type KindDependence,
  needsNativeSidecar,
  sidecarKindProblems,
  versionOfRevision,
} from '../../workload/index.ts';
import type { WorkloadFacts } from './aging.ts';
import { injectedByFairway, revisionBehind } from './configuration.ts';
import { type NodeFacts, type SidecarKinds, withOwnInjectors } from './native.ts';
import type { RunningProxies } from './proxy-findings.ts';
import { type Injection, injectorsFor, isLabelledByKrispr } from './template-findings.ts';

interface Facts {
  readonly workloads: readonly WorkloadFacts[];
  readonly proxies: readonly RunningProxies[];
  readonly lastJobProxies?: readonly RunningProxies[];
  readonly nodes: readonly NodeFacts[];
}

type Revisions = Readonly<Record<'before' | 'next', readonly string[]>>;

export function newPodFindings(facts: Facts, injection: Injection, ofIstiods: SidecarKinds) {
  const { workloads, proxies, lastJobProxies = [], nodes } = facts;
  const own = injectedByFairway(injection.injectors);
  const present = withOwnInjectors(ofIstiods, own, nodes);
  const byWorkload = Map.groupBy([...proxies, ...lastJobProxies], ({ workload }) => workload);
  return workloads.flatMap((workload): readonly Problem[] => {
    const { key, namespace, kindDependences, mayDependOnKind, isOutside, hasRejectedPods = false } = workload;
    if (isOutside === true || ((kindDependences ?? mayDependOnKind) === undefined && !hasRejectedPods)) return [];
    const current = injectorsFor(workload, injection).map(({ revision }) => revision);
    if (current.length === 0 && !isLabelledByKrispr(workload, injection)) return [];
    const running = byWorkload.get(key) ?? [];
    const desired = injection.rules?.revisionOf(namespace);
    const leavesOwn = !own.includes(desired ?? '') && !kindDependences?.some(hasClassicProxy);
    const kinds = desired !== undefined && (leavesOwn || kindDependences?.includes('files')) ? present : ofIstiods;
    const revisions = {
      before: current.length === 0 ? [...kinds.keys()] : [...current, ...running.map(({ revision }) => revision)],
      next: desired === undefined ? current : [revisionBehind(injection.injectors, desired), ...current],
    };
    const known = { ...revisions, current, running };
    const guessed = ofWrongGuess(workload, injection, { kinds: present, nodes });
    return [...findingsOf(workload, known, kinds), ...guessed].map((problem) => ({ ...problem, path: key }));
  });
}

function findingsOf(
  workload: WorkloadFacts,
  {
    current,
    running,
    ...revisions
  }: Revisions & { readonly current: readonly string[]; readonly running: readonly RunningProxies[] },
  kinds: SidecarKinds,
): readonly Problem[] {
  const { kindDependences, mayDependOnKind, hasRejectedPods = false } = workload;
  const had = [...revisions.before.map((revision) => kinds.get(revision)), ...running.map(({ isNative }) => isNative)];
  const isBecauseOfKind = ofKind(workload, had, current, kinds).length > 0;
  const ofDependence = ofKind(workload, had, revisions.next, kinds);
  const found = [...(hasRejectedPods ? [rejected(isBecauseOfKind)] : []), ...ofDependence];
  const isPossible = mayDependOnKind === true && ofDependence.length === 0 && !kindDependences?.some(hasClassicProxy);
  const known = [
    ...(running.length > 0 ? current : revisions.before).map((revision) => kinds.get(revision)),
    ...running.map(({ revision, isNative }) => isNative ?? kinds.get(revision)),
  ];
  return [...found, ...(isPossible ? ofInitContainers(known, revisions.next[0], kinds) : [])];
}

/** Krispr keeps the classic sidecar of these pods. */
function hasClassicProxy(dependence: KindDependence): boolean {
  return dependence === 'hook' || dependence === 'injected';
}

/**
 * `had` are the kinds that its pods may have had so far (true: native). They matter only for Jobs, many of which end a classic proxy in a script,
 * for limits, because a mesh can give its proxies lower ones, and for files, which the proxy may not need at its start.
 * Other pods that run prove nothing, because the setting of their istiod may have changed since.
 */
function ofKind(
  { kindDependences = [] }: WorkloadFacts,
  had: readonly (boolean | undefined)[],
  next: readonly string[],
  kinds: SidecarKinds,
): readonly Problem[] {
  const found = kindDependences.flatMap((dependence) => {
    const needed = needsNativeSidecar(dependence);
    const revision = next.find((each) => kinds.get(each) === !needed);
    // With two opposite reasons, only the next change counts, because the present kind of sidecar works.
    const isOpposed = kindDependences.some((each) => needsNativeSidecar(each) !== needed);
    if (revision === undefined || (isOpposed && revision !== next[0])) return [];
    const mayWorkWithBoth = ['job', 'limits', 'files'].includes(dependence);
    if (mayWorkWithBoth && !had.includes(needed)) return [];
    return sidecarKindProblems([dependence], { wasNative: needed, isNative: !needed }, revision);
  });
  return found.slice(0, 1);
}

/** Krispr guesses the old kind of sidecar from the version. If a setting or an old node made it classic, Krispr wrongly asks for a native one. */
function ofWrongGuess(
  { namespace, revision = '', kindDependences = [], mayDependOnKind }: WorkloadFacts,
  { rules }: Injection,
  { kinds, nodes }: Pick<Facts, 'nodes'> & { readonly kinds: SidecarKinds },
): readonly Problem[] {
  const next = rules?.revisionOf(namespace) ?? revision;
  const staysClassic = kinds.get(revision) === false && kinds.get(next) === false;
  if (!staysClassic || mayDependOnKind !== true || !kindDependences.some(needsNativeSidecar)) return [];
  const versionOf = rules?.versionOf ?? versionOfRevision;
  const newest = Math.max(0, ...nodes.map(({ minor = 0 }) => minor));
  const { wasNative, isNative } = defaultKindChange({ from: versionOf(revision), to: versionOf(next) }, newest);
  return wasNative && isNative !== true ? [initContainerProblem(next, true)] : [];
}

/** `known` says whether its template and its running pods have native sidecars. If it has neither, all revisions count. */
function ofInitContainers(
  known: readonly (boolean | undefined)[],
  next: string | undefined,
  kinds: SidecarKinds,
): readonly Problem[] {
  const isNative = kinds.get(next ?? '');
  if (next === undefined || isNative === undefined || !known.includes(!isNative)) return [];
  return [initContainerProblem(next, isNative)];
}

/** Unless its present kind of sidecar is the cause, it is only a warning, because the cause may be one team's mistake. */
function rejected(isBecauseOfKind: boolean): Problem {
  return {
    code: 'pods-rejected',
    severity: isBecauseOfKind ? 'error' : 'warning',
    message: 'the API server rejects its new pods, so pods that end are not replaced',
    hint: 'its condition ReplicaFailure has the reason: kubectl get -o yaml',
  };
}
