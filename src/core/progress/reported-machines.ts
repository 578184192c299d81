// Adds to the virtual machines of an inventory what only the mover knows.
import type { Machines } from '../rollout/inventory/index.ts';
import { type ClusterState, isSeen } from './cluster-state.ts';

/**
 * A machine needs both of its revisions during an update. It counts twice if its group would otherwise lack one of them.
 * The report of a mover that no longer runs is ignored, because it would never go away.
 */
export function withReportedMachines(cluster: ClusterState, nowMs: number): ClusterState {
  const { inventory, mover } = cluster;
  if (mover?.unregistered === undefined || !isSeen(mover, nowMs)) return cluster;
  const known = [...(inventory.machines ?? []), ...mover.unregistered];
  const keys = new Set(known.map(keyOf));
  const machines = [...known, ...(mover.updating ?? []).filter((each) => !keys.has(keyOf(each)))];
  return { ...cluster, inventory: { ...inventory, machines } };
}

const keyOf = ({ namespace, workload, revision }: Machines): string => `${namespace}/${workload} ${revision}`;
