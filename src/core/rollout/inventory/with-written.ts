// Adds manifests and lists of namespaces to the inventory of a cluster.
import { withoutUndefined } from '../../std/json.ts';
import { workloadKey } from '../../workload/manifests/index.ts';
import { type Inventory, joinInventories } from './inventory.ts';

/**
 * The cluster's facts win; manifests only add what the next deploy of a workload may bring. They name no cluster, so a namespace or workload is
 * added only if none of `fleet` has it.
 */
export function withWritten(cluster: Inventory, written: Inventory, fleet: readonly Inventory[]): Inventory {
  const byKey = new Map(written.workloads.map((each) => [workloadKey(each), each]));
  const workloads = cluster.workloads.map((running) => {
    const { owner, stuck, pinnedImage } = byKey.get(workloadKey(running)) ?? {};
    return { ...withoutUndefined({ owner, stuck, pinnedImage }), ...running };
  });
  const keys = new Set(fleet.flatMap((each) => each.workloads.map(workloadKey)));
  const elsewhere = new Set(fleet.flatMap(namespacesOf)).difference(new Set(namespacesOf(cluster)));
  const added = {
    ...written,
    namespaces: written.namespaces.filter(({ name }) => !elsewhere.has(name)),
    workloads: written.workloads.filter((each) => !keys.has(workloadKey(each)) && !elsewhere.has(each.namespace)),
  };
  return { ...cluster, ...joinInventories([added, { ...cluster, workloads }]) };
}

function namespacesOf({ namespaces }: Inventory): readonly string[] {
  return namespaces.map(({ name }) => name);
}
