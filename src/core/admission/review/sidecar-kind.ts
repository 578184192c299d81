// Keeps the kind of sidecar of a pod that may not start or end with the other kind. Otherwise Krispr's label could take its workload to zero pods.
import { type PatchOperation, type Subject, setMember, textOf } from '../../rollout/mutate/index.ts';
import {
  breaksPods,
  defaultKindChange,
  isNativeByDefault,
  type KindDependence,
  type Labels,
  mayDependOnSidecarKind,
  nativeSidecarKey,
  needsNativeSidecar,
  overridingLabel,
  revisionKey,
  sidecarKindDependences,
  templatesKey,
  versionOfRevision,
} from '../../workload/index.ts';
import type { ProvenKind } from './proven-kinds.ts';
import type { Served } from './served.ts';
import type { Rules } from './verdict.ts';

const path = ['metadata', 'annotations', nativeSidecarKey];

const classicCauses: Partial<Record<KindDependence, string>> = {
  hook: 'its preStop hook',
  files: 'files of an init container',
};

export interface KindContext {
  readonly rules: Rules;
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  readonly served: Served | undefined;
  readonly revisionBehind?: ((label: string) => string) | undefined;
  readonly kubernetesMinor?: number | undefined;
}

/** With these reasons, a pod may also work with the other kind. */
const uncertain: readonly KindDependence[] = ['job', 'early', 'limits', 'files'];

/**
 * The patch and its warning, for a pod whose label changes to `revision`.
 * @param proven the kind of earlier pods with the same template. Without it, the versions of the revisions decide.
 */
export function keepSidecarKind(
  pod: Subject,
  revision: string,
  context: KindContext,
  proven?: ProvenKind | 'rejected',
): KeptKind {
  const relabelled = relabelledPod(pod, revision, context);
  const reason = relabelled.reasons.find((each) => mustKeep(each, relabelled, context));
  if (reason !== undefined && !uncertain.includes(reason)) return keepFor(pod, reason);
  if (!mayGuess(pod, relabelled.label, context)) return unchanged;
  if (proven === 'rejected') return notKept;
  if (proven === undefined || !stillHolds(proven, relabelled)) return reason ? keepFor(pod, reason) : unchanged;
  return keepProven(pod, proven, relabelled, context);
}

/** For a pod that keeps its label. Earlier pods with its template can have had another revision, by a hold or a label of the namespace. */
export function keepEarlierKind(
  pod: Subject,
  label: string,
  context: KindContext,
  proven?: ProvenKind | 'rejected',
): KeptKind {
  if (proven === undefined || !mayGuess(pod, '', context)) return unchanged;
  if (proven === 'rejected') return notKept;
  if (proven.isOutdated || proven.chosenBy === (context.revisionBehind?.(label) ?? label)) return unchanged;
  const facts = relabelledPod(pod, label, context);
  return stillHolds(proven, facts) ? keepProven(pod, proven, facts, context) : unchanged;
}

function keepProven(pod: Subject, proven: ProvenKind, relabelled: Relabelled, context: KindContext): KeptKind {
  if (!mayDependOn(proven, relabelled)) return unchanged;
  const { isNative, isGuarded } = proven;
  if (!isUnusual(proven, relabelled.revision, context))
    return { ...annotate(pod, isNative, undefined), isProven: true };
  const warning = `the sidecar stays ${isNative ? 'native' : 'classic'}, but a deploy can change that`;
  return { ...annotate(pod, isNative, warning), isProven: true, staysUnguarded: !isNative && !isGuarded };
}

export interface KeptKind {
  readonly patch: readonly PatchOperation[];
  readonly warnings: readonly string[];
  readonly isProven?: boolean;
  /** A revision with native sidecars rarely has a drain that lets a classic one outlast the shutdown guard. */
  readonly staysUnguarded?: boolean;
}

function keepFor(pod: Subject, reason: KindDependence): KeptKind {
  const cause = classicCauses[reason];
  return annotate(pod, needsNativeSidecar(reason), cause && `classic sidecar because of ${cause}`);
}

const unchanged = { patch: [], warnings: [] };
const notKept = { patch: [], warnings: ['the kind of sidecar is not kept, because a pod with it was rejected'] };

function annotate(pod: Subject, isNative: boolean, warning: string | undefined) {
  const warnings = warning === undefined ? [] : [`${warning}; choose with ${nativeSidecarKey}`];
  return { patch: setMember(pod, 'template', path, String(isNative)), warnings };
}

function relabelledPod(pod: Subject, revision: string, { rules }: KindContext): Relabelled {
  const at = (below: readonly string[]) => pod.at('template', below);
  const assignment = rules.assignmentOf(pod.namespace ?? '');
  return {
    reasons: sidecarKindDependences(at),
    hasInitContainer: mayDependOnSidecarKind(at),
    label: textOf(at(['metadata', 'labels', revisionKey])) ?? '',
    revision,
    assigned: assignment.kind === 'assigned' ? assignment.revision : revision,
  };
}

/**
 * Whether the proven kind also applies to the new pod. A changed Job still needs a native sidecar if it does not end its proxy.
 * With early probes or low limits, a classic sidecar works with only some injectors.
 */
function stillHolds({ isNative, isOutdated, losesNetwork = false }: ProvenKind, { reasons }: Relabelled): boolean {
  if (isNative) return !isOutdated || reasons.includes('job');
  if (losesNetwork && reasons.every(needsNativeSidecar)) return false;
  return !isOutdated && !reasons.includes('early') && !reasons.includes('limits');
}

function mayDependOn({ isNative }: ProvenKind, { reasons, hasInitContainer }: Relabelled): boolean {
  return hasInitContainer || reasons.some((each) => needsNativeSidecar(each) === isNative);
}

/** Whether the revision is known to inject the other kind by default. */
function isUnusual({ isNative }: ProvenKind, revision: string, { rules, served, kubernetesMinor }: KindContext) {
  const version = (rules.versionOf ?? versionOfRevision)(revision);
  const isOwn = served?.own?.includes(revision) === true;
  return (
    (isOwn || version !== undefined) && isNative !== isNativeByDefault(isOwn ? undefined : version, kubernetesMinor)
  );
}

/**
 * False for a pod that names other templates, because these may work with only one kind of sidecar.
 * Also false for an unlabelled pod in a labelled namespace, because Krispr does not change its revision.
 */
function mayGuess(pod: Subject, label: string, { namespaceLabels }: KindContext): boolean {
  const templates = textOf(pod.at('template', ['metadata', 'annotations', templatesKey])) ?? 'sidecar';
  const isOverridden = label === '' && overridingLabel(namespaceLabels(pod.namespace ?? '') ?? {}) !== undefined;
  return templates === 'sidecar' && !isOverridden;
}

interface Relabelled {
  readonly reasons: readonly KindDependence[];
  readonly hasInitContainer: boolean;
  readonly label: string;
  readonly revision: string;
  /** That of rollouts.yml. During a hold, unlabelled pods are assumed to have had it. */
  readonly assigned: string;
}

/** Some of these pods work with the other kind, because of a setting or a script that is not known here. They must not lose that kind. */
function mustKeep(
  reason: KindDependence,
  { reasons, hasInitContainer, label, revision, assigned }: Relabelled,
  { rules: { versionOf = versionOfRevision }, served, kubernetesMinor }: KindContext,
): boolean {
  const changeFrom = (old: string) =>
    defaultKindChange({ from: versionOf(old), to: versionOf(revision) }, kubernetesMinor);
  // Fairway's injector accepts such a hook with both kinds.
  const isOwn = (each: string): boolean => served?.own?.includes(each) === true;
  // Without a label, or with a tag, the pod before this one may have had any revision.
  const before = served !== undefined && (label === '' || served.tags.has(label)) ? [...served.revisions] : [label];
  if (reason === 'hook') return before.some((old) => !changeFrom(old).wasNative || (isOwn(old) && !isOwn(revision)));
  const wasClassic = (old: string): boolean => !changeFrom(old).wasNative && !isOwn(old);
  // A pod that may also need a native sidecar stays classic only if all its possible old revisions are classic.
  if (reason === 'files') return reasons.some(needsNativeSidecar) ? before.every(wasClassic) : before.some(wasClassic);
  if (reason === 'native' || reason === 'injected') return true;
  // Fairway's injector decides by the nodes, whatever the version of its revision.
  if (isOwn(label) && !isOwn(revision))
    return breaksPods(reason, { ...changeFrom(label), wasNative: isNativeByDefault(undefined, kubernetesMinor) });
  const breaks = (old: string): boolean => breaksPods(reason, changeFrom(old));
  // A native sidecar can block the requests of an init container, so such a Job must be known to have had one.
  if (hasInitContainer && reason === 'job')
    return before.every(breaks) || (before.includes(assigned) && breaks(assigned));
  return before.some(breaks);
}
