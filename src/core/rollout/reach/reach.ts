// Why a workload does not move to another revision automatically. Other workloads move with the roll-out that a changed template starts, or by
// Krispr's age rule when their pods are recreated, at the latest when their nodes are replaced. Only known facts count as reasons.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { brokenAgentText, isImageOf, versionOfRevision } from '../../workload/index.ts';

export const unreached = [
  'selector',
  'service',
  'tag',
  'gateway',
  'own-proxy',
  'pinned-image',
  'proxy-too-new',
  'annotation-rejected',
  'bare-pod',
  'injection-off',
  'ambient',
  'unlabelled',
  'on-delete',
  'partition',
  'paused',
  'runs-to-end',
  'unwatched-owner',
  'undisrupted',
] as const;
export type Unreached = (typeof unreached)[number];

export interface Subject {
  readonly kind: string;
  /** Krispr watches the kind, or a user's fairway.yml lists it. */
  readonly isWatched: boolean;
  /** Its template contains a proxy, and no injector changes its pods. */
  readonly hasOwnProxy?: boolean;
  readonly selectsRevision?: boolean;
  /** The label of its pods is a revision tag. */
  readonly hasTag?: boolean;
  /** spec.strategy.type or spec.updateStrategy.type. */
  readonly strategy?: string | undefined;
  /** spec.updateStrategy.rollingUpdate.partition */
  readonly partition?: number | undefined;
  /** spec.paused */
  readonly isPaused?: boolean | undefined;
  /** A PodDisruptionBudget never lets one of its pods go. */
  readonly isUnevictable?: boolean;
  /** Of its pods. */
  readonly annotations?: Readonly<Record<string, string>>;
}

/** The first reason that applies; undefined if the workload moves automatically. */
export function unreachedBecause(subject: Subject): Unreached | undefined {
  const { kind, strategy, partition = 0, annotations = {} } = subject;
  if (subject.hasOwnProxy === true) return 'own-proxy';
  if (subject.selectsRevision === true) return 'selector';
  if (kind === 'Gateway') return 'gateway';
  if (subject.hasTag === true) return 'tag';
  if (kind === 'Pod') return 'bare-pod';
  if (kind === 'Job') return 'runs-to-end';
  if (!subject.isWatched) return 'unwatched-owner';
  if (strategy === 'OnDelete') return 'on-delete';
  if (kind === 'StatefulSet' && partition > 0) return 'partition';
  if (subject.isPaused === true) return 'paused';
  if (endsWithItsNode(kind)) return undefined;
  return subject.isUnevictable === true || keepsItsNode(annotations) ? 'undisrupted' : undefined;
}

/** Draining a node does not wait for pods of DaemonSets, and pods of CronJobs end soon. */
function endsWithItsNode(kind: string): boolean {
  return kind === 'DaemonSet' || kind === 'CronJob';
}

/** Karpenter and cluster-autoscaler keep nodes with such pods. */
export const nodeKeepingAnnotations = {
  'karpenter.sh/do-not-disrupt': 'true',
  'cluster-autoscaler.kubernetes.io/safe-to-evict': 'false',
} as const;

function keepsItsNode(annotations: Readonly<Record<string, string>>): boolean {
  return Object.entries(nodeKeepingAnnotations).some(([key, value]) => annotations[key] === value);
}

export interface UnreachedWorkload {
  /** namespace/kind/name */
  readonly workload: string;
  readonly because: Unreached;
}

/** One warning per reason. */
export function unreachedProblems(workloads: readonly UnreachedWorkload[]): readonly Problem[] {
  return unreached.flatMap((reason): Problem[] => {
    const names = workloads.filter(({ because }) => because === reason).map(({ workload }) => workload);
    if (names.length === 0) return [];
    const [text, hint] = texts[reason];
    const code = reason === 'bare-pod' || reason === 'unwatched-owner' ? 'never-ages' : 'workload-stuck';
    return [{ code, severity: 'warning', message: `${text}: ${listNames(names)}`, hint }];
  });
}

/** What to do about a workload that does not move automatically. */
export function unreachedHint(because: Unreached): string {
  return texts[because][1];
}

/** What to do before these workloads get an istiod with which their pinned agent does not start. */
export function unpinHint(workloads: readonly string[]): string {
  return `first update or remove the proxy image of ${listNames(workloads)}: ${brokenAgentText}`;
}

/** The warning for a pod with a `pinnedImage`; none if that has the version of the revision. */
export function pinnedProblems(
  image: string | undefined,
  revision: string,
  versionOf = versionOfRevision,
): readonly (Problem & { readonly severity: 'warning' })[] {
  if (image === undefined || isImageOf(image, versionOf(revision))) return [];
  const message = `its proxy keeps the image ${JSON.stringify(image)}, also with revision ${revision}`;
  return [{ code: 'proxy-pinned', severity: 'warning', message, hint: unreachedHint('pinned-image') }];
}

/** https://github.com/istio/istio/issues/59959 */
export const gatewayOutage =
  'An istiod older than 1.29.5 or 1.30.2 then sends the old pods an empty configuration, until the new ones are ready';

const texts: Readonly<Record<Unreached, readonly [text: string, hint: string]>> = {
  selector: [
    'the selector contains istio.io/rev, so pods with another label would be orphaned',
    'recreate the workload without the label in its selector',
  ],
  service: [
    'a Service selects the pods by istio.io/rev, so a deploy with the new label would take them from the Service; so does each restart, unless their template has the selected label',
    'remove istio.io/rev from the selector of the Service before the next deploy',
  ],
  tag: [
    'the label of the pods is a revision tag, which Krispr keeps, so only a deploy with the new label or the tag itself moves them',
    'deploy them with `fairway mutate`, or move the tag with `istioctl tag set TAG --revision REVISION --overwrite`',
  ],
  gateway: [
    'istiod creates the pods of a Gateway on the revision that its own label istio.io/rev names, or else the label of its namespace or the default tag',
    `change the label of the Gateway before you remove the old revision. ${gatewayOutage}. A Gateway whose addresses name the Service of a Deployment needs a copy for the new revision before that Deployment moves`,
  ],
  'own-proxy': [
    'the template contains a proxy and switches injection off, so new pods have the same revision',
    'install it again with another revision, for example with its Helm chart',
  ],
  'pinned-image': [
    'the pods name their own proxy image, which is not known to have the version of their revision, so only their control plane changes. With HTTP or TCP hooks, an agent older than 1.25 does not start under a newer istiod',
    'remove the annotation sidecar.istio.io/proxyImage and set the image of a container istio-proxy to `auto`, or use a tag with the version of the revision; then replace the pods',
  ],
  'proxy-too-new': [
    'the template contains a proxy that forwards hooks, so its pods do not start with an agent older than 1.25',
    'inject the original manifest with the assigned revision, and deploy it',
  ],
  'annotation-rejected': [
    'the new revision rejects an annotation of the pods, so Krispr leaves them on an older revision while one is installed',
    'correct the annotation that `fairway doctor` or `fairway mutate` names, and deploy',
  ],
  'bare-pod': [
    'no controller replaces a pod without an owner, and a recreated one counts as newly deployed',
    'run it as a Deployment, or change the label in its manifest',
  ],
  'injection-off': [
    'the labels of the namespace give new pods no sidecar, but running pods still have one',
    'restart the workload: its pods then have no sidecar',
  ],
  ambient: [
    'the namespace is ambient, so neither `fairway mutate` nor Krispr changes the label of the pods',
    'change the label istio.io/rev in its manifest, and deploy it',
  ],
  unlabelled: [
    'the pods have a proxy but no label istio.io/rev, so Krispr does not change them',
    'deploy it with `fairway mutate`, or set admission.unlabelled in fairway.yml',
  ],
  'on-delete': [
    'the update strategy is OnDelete, so a pod moves only when it is deleted or its node is replaced',
    'run `fairway move`, or deploy it with `fairway mutate` and then delete the pods one by one',
  ],
  partition: [
    'the update strategy has a partition, so pods with a lower number keep their old template, also when they are recreated',
    'set spec.updateStrategy.rollingUpdate.partition to 0',
  ],
  paused: [
    'the Deployment is paused, so a pod moves only when it is deleted or its node is replaced',
    'kubectl rollout resume',
  ],
  'runs-to-end': [
    'a Job keeps its pods and their revision until it ends',
    'remove the old revision after the Job has ended, or recreate the Job',
  ],
  'unwatched-owner': [
    'Krispr does not watch the kind of the topmost owner, so the age starts with the first pod that Krispr reviews instead of the last deploy, and pods that this owner has directly keep an existing label',
    'add the kind to fairway.yml if it has a pod template, or run `fairway move`',
  ],
  undisrupted: [
    'annotations or a PodDisruptionBudget protect the pods from every disruption, so their nodes are kept and only a deploy moves them',
    'run `fairway move`, deploy it with `fairway mutate`, or remove the protection: the annotation (karpenter.sh/do-not-disrupt, safe-to-evict) or the budget',
  ],
};
