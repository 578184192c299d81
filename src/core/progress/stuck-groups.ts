// The groups of virtual machines that the mover reports as stuck.
import { type ClusterState, isSeen, resolverOf } from './cluster-state.ts';
import type { StuckGroup } from './mover-state.ts';
import type { Remaining, Straggler } from './schema.ts';
import type { Counted } from './workloads.ts';

const [kind, because] = ['WorkloadGroup', 'machine-stuck'] as const;

export function stuckGroupFinder({ mover }: ClusterState) {
  const groups = new Map(mover?.stuckGroups?.map(({ group, ...reason }) => [group, { because, ...reason }]));
  return (workload: Counted) => groups.get(groupOf(workload.remaining) ?? '');
}

/** Rows for the stuck groups that have none yet. Their machines that are behind have no WorkloadEntries, or hand-written ones. */
export function uncountedGroups(
  cluster: ClusterState,
  rows: readonly Straggler[],
  nowMs: number,
): readonly Straggler[] {
  const groups = reportedGroups(cluster, nowMs);
  if (groups.length === 0) return [];
  const listed = new Set(rows.filter((each) => each.because !== 'held').map(groupOf));
  const [place, resolve] = [cluster.name === '' ? {} : { cluster: cluster.name }, resolverOf(cluster)];
  return groups.flatMap(({ group, ...reason }) => {
    const [namespace = '', name = ''] = group.split('/');
    const assignment = resolve(namespace);
    if (listed.has(group) || assignment.kind !== 'assigned') return [];
    return { ...place, namespace, kind, name, from: [], to: assignment.revision, pods: 0, because, ...reason };
  });
}

/** A machine without a WorkloadEntry can have any revision. */
export function stuckGroupUses(cluster: ClusterState, nowMs: number) {
  return reportedGroups(cluster, nowMs).map(({ group, message, remedy }) => ({
    by: group.replace('/', `/${kind}/`),
    how: `may still use it: ${message}`,
    remedy,
  }));
}

/** Without the mover's list, machines that have no WorkloadEntry are not known. */
export function hasUnreadMachines({ mover }: ClusterState, nowMs: number): boolean {
  return mover?.machineError !== undefined && isSeen(mover, nowMs);
}

export function unreadMachineUses(cluster: ClusterState, nowMs: number) {
  if (!hasUnreadMachines(cluster, nowMs)) return [];
  const how = `may still use it, because the mover's last pass over them has failed: ${cluster.mover?.machineError}`;
  return [{ by: 'virtual machines', how, remedy: "see the mover's log" }];
}

/** The reports of a mover that no longer runs would never go away. */
function reportedGroups({ mover }: ClusterState, nowMs: number): readonly StuckGroup[] {
  return mover !== undefined && isSeen(mover, nowMs) ? (mover.stuckGroups ?? []) : [];
}

function groupOf(row: Pick<Remaining, 'kind' | 'namespace' | 'name'>): string | undefined {
  return row.kind === kind ? `${row.namespace}/${row.name}` : undefined;
}
