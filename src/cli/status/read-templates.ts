// Tries the injection templates of the workloads that have yet to move.
import { type ClusterState, effectiveHolds, resolverOf } from '../../core/progress/index.ts';
import { resolveTag, workloadKey } from '../../core/rollout/inventory/index.ts';
import { overridingLabel } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { freeNamespaces, readTemplateRejections } from '../shared/template-rejections.ts';

export async function readTemplates(cluster: ApiServer, state: ClusterState) {
  const { inventory, namespaceLabels = new Map() } = state;
  const [resolve, holds] = [resolverOf(state), effectiveHolds(state)];
  const users = inventory.workloads.flatMap((each) => {
    const { namespace, customInjection, injected } = each;
    if (customInjection === undefined || injected === undefined) return [];
    const assignment = resolve(namespace);
    if (assignment.kind !== 'assigned') return [];
    const to = resolveTag(holds.get(namespace)?.revision ?? assignment.revision, inventory.revisions);
    const isNext = to !== injected && inventory.revisions.has(to);
    return isNext ? { workload: workloadKey(each), namespace, customInjection, to } : [];
  });
  const spare = freeNamespaces(Array.from(namespaceLabels, ([name, labels]) => ({ name, labels })));
  const { workloads, problems } = await readTemplateRejections(cluster, users, spare);
  // Only a label command depends on the result, and many accounts for `status` may create no pods.
  const isNeeded = users.some(({ namespace }) => overridingLabel(namespaceLabels.get(namespace) ?? {}) !== undefined);
  return { workloads, problems: problems.filter(({ severity }) => isNeeded || severity === 'error') };
}
