// Adds manifests and lists of namespaces to the inventories of clusters.
import { workloadKey } from '../../workload/manifests/index.ts';
import { type Inventory } from './inventory.ts';
import { combineWorkloads, joinInventories } from './join-inventories.ts';

/**
 * Returns a function for each of `clusters`. Manifests name no cluster, so a workload is added only if no cluster has it, and not to a
 * cluster that lacks a namespace which others have.
 */
export function withWritten(written: Inventory, clusters: readonly Inventory[]): (cluster: Inventory) => Inventory {
  if (written.namespaces.length === 0) return (cluster) => cluster;
  const byKey = new Map(written.workloads.map((each) => [workloadKey(each), each]));
  const keys = new Set(clusters.flatMap(({ workloads }) => workloads.map(workloadKey)));
  const newWorkloads = written.workloads.filter((each) => !keys.has(workloadKey(each)));
  const existing = new Set(clusters.flatMap(namespacesOf));
  return (cluster) => {
    const own = new Set(namespacesOf(cluster));
    const belongs = (name: string): boolean => own.has(name) || !existing.has(name);
    const namespaces = written.namespaces.filter(({ name }) => belongs(name));
    const added = { ...written, namespaces, workloads: newWorkloads.filter(({ namespace }) => belongs(namespace)) };
    const workloads = cluster.workloads.map((each) => ({
      ...combineWorkloads(byKey.get(workloadKey(each)) ?? each, each),
      pods: each.pods,
    }));
    return { ...cluster, ...joinInventories([added, { ...cluster, workloads }]) };
  };
}

function namespacesOf({ namespaces }: Inventory): readonly string[] {
  return namespaces.map(({ name }) => name);
}
