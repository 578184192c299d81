// Keeps the kind of sidecar of a pod that cannot start or end with the other kind. Otherwise Krispr's label could take its workload to zero pods.
import { type Subject, setMember, textOf } from '../../rollout/mutate/index.ts';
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
import type { Served } from './served.ts';
import type { Rules } from './verdict.ts';

const path = ['metadata', 'annotations', nativeSidecarKey];

const classicCauses: Partial<Record<KindDependence, string>> = {
  hook: 'its preStop hook',
  files: 'files of an init container',
};

interface Context {
  readonly rules: Rules;
  readonly namespaceLabels: (namespace: string) => Labels | undefined;
  readonly served: Served | undefined;
  readonly kubernetesMinor?: number | undefined;
}

/** The patch, and a warning if the pod may have had the other kind. For a pod whose label changes to `revision`. */
export function keepSidecarKind(pod: Subject, revision: string, context: Context) {
  const reasons = sidecarKindDependences((at) => pod.at('template', at));
  if (reasons.length === 0) return { patch: [], warnings: [] };
  const label = textOf(pod.at('template', ['metadata', 'labels', revisionKey])) ?? '';
  const hasInitContainer = mayDependOnSidecarKind((at) => pod.at('template', at));
  const assignment = context.rules.assignmentOf(pod.namespace ?? '');
  const assigned = assignment.kind === 'assigned' ? assignment.revision : revision;
  const relabelled = { reasons, hasInitContainer, label, revision, assigned };
  const reason = reasons.find((each) => mustKeep(each, relabelled, context));
  if (reason === undefined) return { patch: [], warnings: [] };
  const isGuess = ['job', 'early', 'limits', 'files'].includes(reason);
  if (isGuess && !mayGuess(pod, label, context)) return { patch: [], warnings: [] };
  const cause = classicCauses[reason];
  const warnings = cause === undefined ? [] : [`classic sidecar because of ${cause}; choose with ${nativeSidecarKey}`];
  return { patch: setMember(pod, 'template', path, String(needsNativeSidecar(reason))), warnings };
}

/**
 * False for a pod that names other templates, because these may work with only one kind of sidecar.
 * Also false for an unlabelled pod in a labelled namespace, because Krispr does not change its revision.
 */
function mayGuess(pod: Subject, label: string, { namespaceLabels }: Context): boolean {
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
  { rules: { versionOf = versionOfRevision }, served, kubernetesMinor }: Context,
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
