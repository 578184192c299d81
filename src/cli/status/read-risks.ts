// Checks the next revision of the workloads that have yet to move.
import { type ClusterState, effectiveHolds, resolverOf } from '../../core/progress/index.ts';
import { type InventoryWorkload, isInstalled, resolveTag, workloadKey } from '../../core/rollout/inventory/index.ts';
import { overridingLabel } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { machineChanges } from '../shared/change/machine-changes.ts';
import { readChangeRisks } from '../shared/change/risks.ts';
import { newTrials, noTrials } from '../shared/change/trials.ts';

/** Pods and sidecars are checked only in the namespaces that may get a label command, because each one needs several requests. */
export async function readRisks(cluster: ApiServer, state: ClusterState, isFromFiles: boolean) {
  const all = changesOf(state);
  const changes = all.filter(({ isLabelled }) => isLabelled);
  const known = state.inventory.workloads.filter((each) => each.mayDependOnKind ?? each.kindDependences);
  const risks = await readChangeRisks(cluster, (isFromFiles ? noTrials : newTrials)(cluster, namespacesIn(state)), {
    changes,
    compared: [...all, ...machineChanges(state.inventory.machines ?? [], assignedRevisionFinder(state))],
    workloads: isFromFiles ? [] : all,
    kinds: state.sidecarKinds ?? new Map(),
    reported: new Set(known.map(workloadKey)),
  });
  // Only a label command depends on untried templates, and many accounts for `status` may create no pods.
  if (changes.some(({ customInjection }) => customInjection !== undefined)) return risks;
  return {
    ...risks,
    problems: risks.problems.filter((each) => each.code !== 'template-rejected' || each.severity === 'error'),
  };
}

/** The workloads whose new or running pods are to get another installed revision. */
function changesOf(state: ClusterState) {
  const { inventory, namespaceLabels } = state;
  const [assignedTo, holds] = [assignedRevisionFinder(state), effectiveHolds(state)];
  return inventory.workloads.flatMap((each) => {
    const { namespace, customInjection } = each;
    const assigned = assignedTo(namespace);
    if (assigned === undefined) return [];
    const to = resolveTag(holds.get(namespace)?.revision ?? assigned, inventory.revisions);
    const from = [each.injected, ...revisionsOfPods(each)].find((old) => old !== undefined && old !== to);
    if (from === undefined || !isInstalled(inventory.revisions, to)) return [];
    const isLabelled = overridingLabel(namespaceLabels?.get(namespace) ?? {}) !== undefined;
    return { workload: workloadKey(each), namespace, customInjection, from, to, isLabelled };
  });
}

/** The function returns the revision of rollouts.yml, never a tag. */
function assignedRevisionFinder(state: ClusterState) {
  const resolve = resolverOf(state);
  return (namespace: string): string | undefined => {
    const assignment = resolve(namespace);
    return assignment.kind === 'assigned' ? resolveTag(assignment.revision, state.inventory.revisions) : undefined;
  };
}

/** Running pods keep their revisions when a label or a tag changes. A Gateway has no sidecar. */
function revisionsOfPods({ kind, outsideMesh, running = {} }: InventoryWorkload): readonly string[] {
  return outsideMesh || kind === 'Gateway' ? [] : Object.keys(running);
}

function namespacesIn({ namespaceLabels = new Map() }: ClusterState) {
  return Array.from(namespaceLabels, ([name, labels]) => ({ name, labels }));
}
