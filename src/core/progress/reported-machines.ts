// Corrects the virtual machines of an inventory with what only the mover knows.
import type { Machines } from '../rollout/inventory/index.ts';
import { type ClusterState, isSeen } from './cluster-state.ts';

/** The report of a mover that no longer runs is ignored, because it would never go away. */
export function withReportedMachines(cluster: ClusterState, nowMs: number): ClusterState {
  const { inventory, mover } = cluster;
  if (mover?.unregistered === undefined || !isSeen(mover, nowMs)) return cluster;
  let machines: readonly Machines[] = [...(inventory.machines ?? []), ...mover.unregistered];
  for (const updating of mover.updating ?? []) machines = withPrevious(machines, updating);
  return { ...cluster, inventory: { ...inventory, machines } };
}

/** A group uses its previous revision until its last update has ended, although all its entries show the new one before. */
function withPrevious(all: readonly Machines[], updating: Machines): readonly Machines[] {
  const group = all.filter((each) => each.namespace === updating.namespace && each.workload === updating.workload);
  const [first] = group;
  if (first === undefined || group.some(({ revision }) => revision === updating.revision)) return all;
  const count = Math.min(updating.count, first.count);
  const rest = count < first.count ? [{ ...first, count: first.count - count }] : [];
  return [...all.filter((each) => each !== first), ...rest, { ...updating, count }];
}
