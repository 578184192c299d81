// Tries the injection templates and the sidecars of the workloads that have yet to move.
import { type ClusterState, effectiveHolds, resolverOf } from '../../core/progress/index.ts';
import { type InventoryWorkload, isInstalled, resolveTag, workloadKey } from '../../core/rollout/inventory/index.ts';
import { overridingLabel } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readRevisionDifferences } from '../shared/revision-differences.ts';
import { readRunningKindProblems } from '../shared/running-kinds.ts';
import { readSidecarRejections, untriedWarning } from '../shared/sidecar-rejections.ts';
import { freeNamespaces, readTemplateRejections } from '../shared/template-rejections.ts';

export async function readTemplates(cluster: ApiServer, state: ClusterState) {
  const users = changesOf(state).filter(({ customInjection }) => customInjection !== undefined);
  const { workloads, problems } = await readTemplateRejections(cluster, users, freeNamespaces(namespacesIn(state)));
  // Only a label command depends on the result, and many accounts for `status` may create no pods.
  const isNeeded = users.some(({ isLabelled }) => isLabelled);
  return { workloads, problems: problems.filter(({ severity }) => isNeeded || severity === 'error') };
}

/** Only in the namespaces that may get a label command, because each one needs a dry run. */
export async function readSidecars(cluster: ApiServer, state: ClusterState) {
  const changes = changesOf(state).filter(({ isLabelled }) => isLabelled);
  return await readSidecarRejections(cluster, changes, namespacesIn(state));
}

/** Whole pods are read only in the namespaces that may get a label command. */
export async function readChangeWarnings(cluster: ApiServer, state: ClusterState) {
  const changes = changesOf(state);
  const labelled = changes.filter(({ isLabelled }) => isLabelled);
  const known = state.inventory.workloads.filter((each) => each.mayDependOnKind ?? each.kindDependences);
  const kinds = state.sidecarKinds ?? new Map<string, boolean>();
  return [
    ...(await readRevisionDifferences(cluster, changes)),
    ...(await readRunningKindProblems(cluster, labelled, { kinds, reported: new Set(known.map(workloadKey)) })),
  ];
}

/** The warning for objects from files, which allow no dry run. */
export function untriedSidecars(state: ClusterState) {
  const changing = new Set(changesOf(state).flatMap(({ namespace, isLabelled }) => (isLabelled ? namespace : [])));
  return untriedWarning(namespacesIn(state).filter(({ name }) => changing.has(name)));
}

/** The workloads whose new pods are to get another installed revision. */
function changesOf(state: ClusterState) {
  const { inventory, namespaceLabels } = state;
  const [resolve, holds] = [resolverOf(state), effectiveHolds(state)];
  return inventory.workloads.flatMap((each) => {
    const { namespace, customInjection } = each;
    const from = each.injected ?? revisionOfPods(each);
    const assignment = resolve(namespace);
    if (from === undefined || assignment.kind !== 'assigned') return [];
    const to = resolveTag(holds.get(namespace)?.revision ?? assignment.revision, inventory.revisions);
    if (to === from || !isInstalled(inventory.revisions, to)) return [];
    const isLabelled = overridingLabel(namespaceLabels?.get(namespace) ?? {}) !== undefined;
    return { workload: workloadKey(each), namespace, customInjection, from, to, isLabelled };
  });
}

/** For pods without a template, such as those of an operator. A Gateway has no sidecar. */
function revisionOfPods({ kind, outsideMesh, running = {} }: InventoryWorkload): string | undefined {
  return outsideMesh || kind === 'Gateway' ? undefined : Object.keys(running)[0];
}

function namespacesIn({ namespaceLabels = new Map() }: ClusterState) {
  return Array.from(namespaceLabels, ([name, labels]) => ({ name, labels }));
}
