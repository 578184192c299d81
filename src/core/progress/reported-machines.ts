// Corrects the virtual machines of an inventory with what only the mover knows.
import type { Machines } from '../rollout/inventory/index.ts';
import { type ClusterState, isSeen } from './cluster-state.ts';

/** The inventory in which each machine counts once. */
export function withReportedMachines(cluster: ClusterState, nowMs: number): ClusterState {
  const { known, updating } = machinesOf(cluster, nowMs);
  if (known === undefined) return cluster;
  return { ...cluster, inventory: { ...cluster.inventory, machines: updating.reduce(withPrevious, known) } };
}

/** A machine needs both of its revisions during an update, so it can count twice. */
export function machinesInUse(cluster: ClusterState, nowMs: number): readonly Machines[] {
  const { known = [], updating } = machinesOf(cluster, nowMs);
  const keys = new Set(known.map(keyOf));
  return [...known, ...updating.filter((each) => !keys.has(keyOf(each)))];
}

const keyOf = ({ namespace, workload, revision }: Machines): string => `${namespace}/${workload} ${revision}`;

/** The report of a mover that no longer runs is ignored, because it would never go away. */
function machinesOf({ inventory: { machines }, mover }: ClusterState, nowMs: number) {
  if (mover?.unregistered === undefined || !isSeen(mover, nowMs)) return { known: machines, updating: [] };
  const known: readonly Machines[] = [...(machines ?? []), ...mover.unregistered];
  return { known, updating: mover.updating ?? [] };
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
