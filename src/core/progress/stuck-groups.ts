// The groups of virtual machines that the mover reports as stuck.
import { type ClusterState, isSeen, resolverOf } from './cluster-state.ts';
import type { Straggler } from './schema.ts';
import type { Counted } from './workloads.ts';

const [kind, because] = ['WorkloadGroup', 'machine-stuck'] as const;

export function stuckGroupFinder({ mover }: ClusterState) {
  const groups = new Map(mover?.stuckGroups?.map(({ group, ...reason }) => [group, { because, ...reason }]));
  return (workload: Counted) => groups.get(groupOf(workload) ?? '');
}

/** Rows for the stuck groups that are not among the workloads. Their machines have no WorkloadEntries, or hand-written ones. */
export function uncountedGroups(
  cluster: ClusterState,
  workloads: readonly Counted[],
  nowMs: number,
): readonly Straggler[] {
  const { mover } = cluster;
  // The rows of a mover that no longer runs would never go away.
  if (mover?.stuckGroups === undefined || !isSeen(mover, nowMs)) return [];
  const [counted, resolve] = [new Set(workloads.map(groupOf)), resolverOf(cluster)];
  const place = cluster.name === '' ? {} : { cluster: cluster.name };
  return mover.stuckGroups.flatMap(({ group, ...reason }) => {
    const [namespace = '', name = ''] = group.split('/');
    const assignment = resolve(namespace);
    if (counted.has(group) || assignment.kind !== 'assigned') return [];
    return { ...place, namespace, kind, name, from: [], to: assignment.revision, pods: 0, because, ...reason };
  });
}

function groupOf({ remaining }: Counted): string | undefined {
  return remaining.kind === kind ? `${remaining.namespace}/${remaining.name}` : undefined;
}
