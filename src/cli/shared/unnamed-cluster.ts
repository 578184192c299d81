// Warns if a command without `--cluster` uses the shared rules, although clusters have their own.
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import type { Problem } from '../../core/std/errors.ts';

export function unnamedCluster(cluster: string | undefined, fleet: Fleet | undefined): readonly Problem[] {
  if (cluster !== undefined || fleet === undefined || !clustersDiffer(fleet)) return [];
  const message = 'clusters of fairway.yml have their own `rollouts` or `exclude`, but only the shared rules are used';
  return [{ code: 'cluster-unknown', severity: 'warning', message, hint: 'name the cluster with --cluster' }];
}

/** Whether a namespace can have another revision in one of the clusters. */
export function clustersDiffer({ clusters }: Fleet): boolean {
  return [...(clusters?.values() ?? [])].some(({ rollouts, exclude }) => rollouts !== undefined || exclude.length > 0);
}
