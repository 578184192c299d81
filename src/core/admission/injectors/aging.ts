// Findings about workloads that an upgrade does not reach by itself: those that nothing restarts
// (`src/core/rollout/reach`), those whose restarts keep them young, and those without a revision label.

import { isStampAhead } from '../../rollout/mutate/index.ts';
import {
  isMeshedOrGateway,
  proxyObstacle,
  type Unreached,
  unassignedProblems,
  unreachedHint,
  unreachedProblems,
} from '../../rollout/reach/index.ts';
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import {
  type KindDependence,
  type Labels,
  membershipOf,
  overridingLabel,
  type Rejection,
  revisionKey,
} from '../../workload/index.ts';
import type { LabelledNamespace } from './namespace-findings.ts';

export interface WorkloadFacts {
  /** namespace/Kind/name */
  readonly key: string;
  readonly namespace: string;
  /** The template's revision label. */
  readonly revision: string | undefined;
  readonly selectsRevision: boolean;
  /** Of a Job. Krispr does not read its selector, and so does not change the revision label of its pods. */
  readonly hasManualSelector?: boolean;
  readonly createdMs?: number | undefined;
  /** The time of the deploy, if CI wrote it into its metadata. */
  readonly stampMs?: number | undefined;
  /** The last `kubectl rollout restart`. */
  readonly restartedMs?: number | undefined;
  /** Its pods get no sidecar in any namespace. */
  readonly isOutside?: boolean;
  /** Another object has or writes its template, so CI cannot label it. */
  readonly isIndirect?: boolean;
  /** For a Rollout with `workloadRef`, the key of the workload that has its template. */
  readonly templateIn?: string | undefined;
  /** The template's labels. */
  readonly podLabels?: Labels;
  /** See `unusualInjectValue`. */
  readonly injectValue?: string | undefined;
  readonly pinnedImage?: string | undefined;
  /** The agent in that image exits if istiod rewrites the pod's hooks. */
  readonly hasOutdatedAgent?: true | undefined;
  readonly kindDependences?: readonly KindDependence[] | undefined;
  /** Its pods name the injection template for gateways. */
  readonly isGateway?: true | undefined;
  /** See `customInjectionOf`. */
  readonly customInjection?: Labels | undefined;
  readonly forwardsHooks?: true | undefined;
  readonly rejections?: readonly Rejection[] | undefined;
  /** See `mayDependOnSidecarKind`. */
  readonly mayDependOnKind?: true | undefined;
  /** Its controller cannot create pods. StatefulSets, DaemonSets and Jobs do not report this. */
  readonly hasRejectedPods?: boolean | undefined;
  /** The revision of a proxy that its template contains. */
  readonly templateProxy?: string | undefined;
  /** Why it does not move to a new revision by itself. */
  readonly unreached?: Unreached | undefined;
}

/** The part of rollouts.yml and fairway.yml that findings need. */
export interface RuleFacts {
  readonly isRetired: (revision: string) => boolean;
  /** Undefined if the namespace has none or is not in the mesh. */
  readonly revisionOf: (namespace: string) => string | undefined;
  /** Whether that revision comes from a hold. */
  readonly isHeld?: (namespace: string) => boolean;
  /** Whether rollouts.yml could give the namespace a revision by its exact name, but does not. */
  readonly isUnassigned: (namespace: string) => boolean;
  readonly versionOf: (revision: string) => string | undefined;
  readonly isLowerVersion?: (revision: string, than: string) => boolean;
  readonly ageLimitMs: (namespace: string, revision: string) => number;
  readonly labelsUnlabelled: (namespace: string) => boolean;
}

export interface AgingFacts {
  readonly workloads: readonly WorkloadFacts[];
  readonly namespaces: readonly LabelledNamespace[];
  /** Kinds that own pods but are not watched, with the number of their pods. */
  readonly unwatched: readonly { readonly kind: string; readonly pods: number }[];
  /** Pods that have a revision label but no owner. */
  readonly barePods: readonly string[];
  /** Undefined without rollouts.yml. */
  readonly rules: RuleFacts | undefined;
  readonly nowMs: number;
}

/** Workloads that the age rule does not reach. Not for policy mode, which has no age rule. */
export function agingFindings(facts: AgingFacts): readonly Problem[] {
  const barePods = facts.barePods.map((pod) => ({ workload: pod, because: 'bare-pod' }) as const);
  return [
    ...facts.unwatched.map(unwatchedKind),
    ...unreachedProblems(barePods),
    ...facts.workloads.filter((workload) => isKeptYoung(workload, facts)).map(keptYoung),
    ...facts.workloads.filter(({ stampMs = 0 }) => isStampAhead(stampMs, facts.nowMs)).map(stampAhead),
  ];
}

/** Workloads on another revision that nothing restarts, and those without a revision. Selectors with the revision label have their own finding. */
export function stuckFindings(facts: AgingFacts): readonly Problem[] {
  const { workloads, rules } = facts;
  const stuck = workloads.flatMap(({ key, namespace, revision, isOutside, unreached: because }) => {
    const desired = rules?.revisionOf(namespace);
    const stays = revision === undefined || desired === undefined || desired === revision || isOutside === true;
    return stays || because === undefined || because === 'selector' ? [] : [{ workload: key, because }];
  });
  return [...unreachedProblems([...stuck, ...stuckByVersion(facts)]), ...unassignedFindings(facts)];
}

function stuckByVersion({ workloads, rules }: AgingFacts) {
  return workloads.flatMap((workload) => {
    const desired = rules?.revisionOf(workload.namespace);
    if (desired === undefined || workload.isOutside === true) return [];
    const because = proxyObstacle(workload, rules?.versionOf(desired));
    return because === undefined ? [] : { workload: workload.key, because };
  });
}

/** Gateways in the control plane's namespace that nothing moves. */
function unassignedFindings({ workloads, rules }: AgingFacts): readonly Problem[] {
  const found = workloads.filter((each) => isMeshedOrGateway(each) && rules?.isUnassigned(each.namespace) === true);
  return unassignedProblems(found.map(({ key }) => key));
}

/** Whether it is restarted more often than the age limit. Without a stamp, each restart counts as a deploy. */
function isKeptYoung(workload: WorkloadFacts, { rules, nowMs }: AgingFacts): boolean {
  const { namespace, revision, stampMs, createdMs, restartedMs } = workload;
  const isStamped = stampMs !== undefined && !isStampAhead(stampMs, nowMs);
  if (rules === undefined || revision === undefined || isStamped || restartedMs === undefined) return false;
  const desired = rules.revisionOf(namespace);
  if (desired === undefined || desired === revision) return false;
  const limitMs = rules.ageLimitMs(namespace, revision);
  return limitMs > 0 && nowMs - restartedMs <= limitMs && createdMs !== undefined && nowMs - createdMs > limitMs;
}

/** A Rollout with `workloadRef` has no pod template. It uses the template of a Deployment. */
export function hasTemplate({ isIndirect, podLabels = {} }: WorkloadFacts): boolean {
  return isIndirect !== true || Object.keys(podLabels).length > 0;
}

/** Workloads without a revision label, in namespaces whose labels do not override it. */
export function unlabelledFindings({ workloads, namespaces, rules }: AgingFacts): readonly Problem[] {
  if (rules === undefined) return [];
  const labels = new Map(namespaces.map((each) => [each.name, each.labels]));
  const unlabelled = workloads.filter(hasTemplate).filter(({ namespace, revision, isOutside }) => {
    const of = labels.get(namespace) ?? {};
    const isPlain = overridingLabel(of) === undefined;
    const isOut = membershipOf({ namespace: { name: namespace, labels: of } }).kind === 'out';
    const isInMesh = rules.revisionOf(namespace) !== undefined && !isOut;
    return revision === undefined && isOutside !== true && isPlain && isInMesh && !rules.labelsUnlabelled(namespace);
  });
  if (unlabelled.length === 0) return [];
  return [
    {
      code: 'unlabelled',
      severity: 'warning',
      message: `${unlabelled.length === 1 ? '1 workload has' : `${unlabelled.length} workloads have`} no label ${revisionKey}, so Krispr does not change their pods: ${listNames(unlabelled.map(({ key }) => key))}`,
      hint: 'label them in CI with fairway mutate, set admission.unlabelled in fairway.yml, or exclude their namespaces',
    },
  ];
}

function unwatchedKind({ kind, pods }: AgingFacts['unwatched'][number]): Problem {
  return {
    code: 'never-ages',
    severity: 'warning',
    path: kind,
    message: `${pods} pods have owners of a kind that Krispr does not watch: their age counts from the first pod that Krispr reviewed, not from the last deploy. Pods that such an object owns directly keep an existing label`,
    hint: unreachedHint('unwatched-owner'),
  };
}

function keptYoung({ key }: WorkloadFacts): Problem {
  return {
    code: 'never-ages',
    severity: 'warning',
    path: key,
    message:
      'it is restarted more often than its age limit, and without a stamp from CI each restart counts as a deploy',
    hint: 'deploy it once with fairway mutate --stamp; after that, restarts do not count',
  };
}

function stampAhead({ key }: WorkloadFacts): Problem {
  return {
    code: 'stamp-ahead',
    severity: 'warning',
    path: key,
    message: 'the time of its deploy stamp is in the future, so Krispr ignores the stamp until then',
    hint: 'correct the clock of the machine that made the commit, and deploy the workload with fairway mutate --stamp',
  };
}
