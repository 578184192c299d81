// The next step for a namespace whose label keeps its pods on another revision: the command that changes the label, or what must
// happen before it. Users pipe these commands into a shell, so an unsafe one is never returned.
import { proxyVersions } from '../rollout/fleet/index.ts';
import {
  type InventoryWorkload,
  isInstalled,
  lostObjectKeys,
  resolveTag,
  workloadKey,
} from '../rollout/inventory/index.ts';
import { isLowerVersion } from '../rollout/plan/index.ts';
import { versionStep } from '../rollout/reach/index.ts';
import type { Problem } from '../std/errors.ts';
import { listNames } from '../std/list-names.ts';
import { shellFlag } from '../std/shell-flag.ts';
import {
  admitHint,
  controlPlaneNamespace,
  defaultRevision,
  discoveryKind,
  initContainerProblem,
  kindAnnotationHint,
  labelGatewaysArguments,
  losingNamespace,
  type ManualGateway,
  needsKindAnnotation,
  overridingLabelHint,
  relabelCommand,
  reselectHint,
  revisionKey,
  rootSuffix,
  withRevision,
} from '../workload/index.ts';
import type { ClusterState } from './cluster-state.ts';
import { manualGatewayStep, templateStep } from './kept-back.ts';
import type { Remaining, Straggler } from './schema.ts';
import type { Counted } from './workloads.ts';

/** `labelled` is the revision that the label names now. */
export function labelRemedyFinder(cluster: ClusterState): (workload: Counted, labelled: string) => string {
  const losing = cluster.inventory.workloads.filter(
    (each) =>
      (each.lostWith ?? each.hasOutdatedAgent ?? each.forwardsHooks ?? each.kindDependences ?? each.rejections) !==
      undefined,
  );
  const byNamespace = Map.groupBy(losing, ({ namespace }) => namespace);
  return ({ remaining: { namespace, to } }, labelled) => {
    const isBack = isLowerVersion(to, labelled, cluster.fleet);
    const counts = (key: string): boolean => !isBack || stopsRollback(key, namespace);
    const workloads = byNamespace.get(namespace) ?? [];
    const lost = workloads.flatMap((each) => lostObjectKeys(each, to)).filter(counts);
    const selecting = losingAfterChange({ namespace, to }, cluster).filter(counts);
    return (
      revisionStep({ namespace, to }, cluster) ??
      lostPodsStep(lost, to) ??
      manualGatewayStep(labelledGateways(cluster, namespace), { namespace, to }, cluster) ??
      workloadStep(workloads, { from: labelled, to }, cluster) ??
      templateStep(cluster.rejectedTemplates?.filter((key) => key.startsWith(`${namespace}/`)) ?? [], to) ??
      (cluster.rejectingNamespaces?.includes(namespace) ? admitHint(to) : undefined) ??
      kindStep(workloads, { from: labelled, to }, cluster) ??
      (selecting.length > 0 ? reselectHint(selecting) : labelStep({ namespace, to }, cluster))
    );
  };
}

type Change = Pick<Remaining, 'namespace' | 'to'>;

/** Warns of the objects that do not stop the command of a rollback, but lose the namespace by it. */
export function lostNamespaceWarnings(stragglers: readonly Straggler[], cluster: ClusterState): readonly Problem[] {
  const changes = labelChangesIn(cluster, stragglers);
  const lost = [...new Map(changes.map((each) => [each.namespace, each])).values()].flatMap((change) =>
    losingAfterChange(change, cluster).map((object) => ({ object, namespace: change.namespace })),
  );
  return Array.from(
    Map.groupBy(lost, ({ object }) => object),
    ([object, some]) => ({
      code: 'selector-loses-pods',
      severity: 'warning',
      message: `${object} will not select ${listNames(some.map(({ namespace }) => namespace))} after the label has changed`,
      hint: reselectHint([object]),
    }),
  );
}

/** Init containers do not stop a label command, because most of them work with both kinds of sidecar. */
export function initContainerWarnings(stragglers: readonly Straggler[], cluster: ClusterState): readonly Problem[] {
  const isNative = (revision: string) => cluster.sidecarKinds?.get(revision);
  const changes = labelChangesIn(cluster, stragglers);
  const next = new Map(changes.map(({ namespace, to }) => [namespace, to]));
  return cluster.inventory.workloads.flatMap((each) => {
    const to = next.get(each.namespace) ?? '';
    const getsNative = isNative(to);
    const changesKind = getsNative !== undefined && isNative(each.injected ?? '') === !getsNative;
    return changesKind && each.mayDependOnKind === true
      ? { ...initContainerProblem(to, getsNative), path: workloadKey(each) }
      : [];
  });
}

function labelChangesIn({ name }: ClusterState, stragglers: readonly Straggler[]): readonly Straggler[] {
  return stragglers.filter((each) => isLabelCommand(each) && (each.cluster ?? '') === name);
}

/** A shell may run such a remedy, because it is built from quoted names. All other texts of a straggler can contain what a tenant has written. */
export function isLabelCommand({ because, remedy }: Straggler): boolean {
  return because === 'namespace-label' && remedy.startsWith('kubectl label ');
}

function losingAfterChange(
  { namespace, to }: Change,
  { selections = [], namespaceLabels }: ClusterState,
): readonly string[] {
  const before = namespaceLabels?.get(namespace) ?? {};
  return losingNamespace(selections, { before, after: withRevision(before, to) });
}

/** Without an injector, new pods have no sidecar. */
function revisionStep({ namespace, to }: Change, { inventory, silent = [] }: ClusterState): string | undefined {
  if (resolveTag(to, inventory.revisions) !== to) return overridingLabelHint;
  if (!isInstalled(inventory.revisions, to)) return `first install ${to} in this cluster`;
  if (inventory.revisions.get(to)?.skips?.includes(namespace))
    return `first let the injector of ${to} select the namespace`;
  if (!silent.includes(to)) return undefined;
  return `first start the control plane of ${to}, or its injector: \`fairway doctor\` shows which one is down`;
}

/** Other teams must not stop a rollback. EnvoyFilters do not stop it either, because they are often workarounds for the new version. */
function stopsRollback(key: string, namespace: string): boolean {
  const [own, kind] = key.split('/');
  return (own === namespace || own === controlPlaneNamespace) && kind !== 'EnvoyFilter' && !key.endsWith(rootSuffix);
}

/** `lost` are the objects that lose pods of any workload of the namespace. */
function lostPodsStep(lost: readonly string[], to: string): string | undefined {
  if (lost.some((key) => key.includes(`/${discoveryKind}/`)))
    return `first let the ${discoveryKind} of ${to} select the namespace and Istio's root namespace`;
  return lost.length === 0
    ? undefined
    : `first make ${listNames([...new Set(lost)].sort())} apply to pods of ${to} too`;
}

/** A Gateway without a label first gets one, by `labelStep`. */
function labelledGateways({ manualGateways = [] }: ClusterState, namespace: string): readonly ManualGateway[] {
  return manualGateways.filter((each) => each.namespace === namespace && each.label !== undefined);
}

function workloadStep(
  workloads: readonly InventoryWorkload[],
  { from, to }: Readonly<Record<'from' | 'to', string>>,
  { fleet, images }: ClusterState,
): string | undefined {
  const { versionOf } = proxyVersions(fleet, images);
  const meshed = workloads.filter((each) => !each.outsideMesh).map((each) => ({ ...each, key: workloadKey(each) }));
  return versionStep(meshed, to, { from: versionOf(from), to: versionOf(to) });
}

function kindStep(
  workloads: readonly InventoryWorkload[],
  change: Readonly<Record<'from' | 'to', string>>,
  cluster: ClusterState,
): string | undefined {
  const failing = workloads.filter((each) => needsKindAnnotation(each, change, cluster)).map(workloadKey);
  return failing.length === 0
    ? undefined
    : kindAnnotationHint(failing, cluster.sidecarKinds?.get(change.from) === true);
}

function labelStep(
  { namespace, to }: Change,
  { name, namespaceLabels, unlabelledGateways = [] }: ClusterState,
): string {
  const [labels, context] = [namespaceLabels?.get(namespace), shellFlag('context', name)];
  // Such a Gateway would change its istiod at once, together with the namespace.
  const gateways = unlabelledGateways.filter((key) => key.startsWith(`${namespace}/`));
  if (gateways.length === 0) return relabelCommand(namespace, to, labels) + context;
  const command = labelGatewaysArguments(
    namespace,
    gateways,
    `${revisionKey}=${labels?.[revisionKey] ?? defaultRevision}`,
  );
  return `first give the Gateway its own label, which replaces its pods: kubectl ${command}${context}`;
}
