// Warns if a command without `--cluster` uses the shared rules, although clusters have their own.
import type { Problem } from '../../std/errors.ts';
import type { Fleet } from './fleet.ts';

const hint = 'name the cluster with --cluster';

export function unnamedCluster(cluster: string | undefined, fleet: Fleet | undefined): readonly Problem[] {
  if (cluster !== undefined || fleet === undefined || !clustersDiffer(fleet)) return [];
  const message = 'clusters of fairway.yml have their own `rollouts` or `exclude`, but only the shared rules are used';
  return [{ code: 'cluster-unknown', severity: 'warning', message, hint }];
}

/** Whether a namespace can have another revision in one of the clusters. */
export function clustersDiffer({ clusters }: Fleet): boolean {
  return [...(clusters?.values() ?? [])].some(({ rollouts, exclude }) => rollouts !== undefined || exclude.length > 0);
}

/** Whether the shared rules are in use only because the cluster's name is not known. `problems` are those of reading them. */
export function areRulesGuessed(fleet: Fleet, problems: readonly Problem[]): boolean {
  return clustersDiffer(fleet) && problems.some(({ code }) => code === 'cluster-unknown');
}

/** For a mover, which also has the rate of its cluster. */
export function unnamedMover(cluster: string | undefined, fleet: Fleet): readonly Problem[] {
  const problems = unnamedCluster(cluster, fleet);
  if (cluster !== undefined || problems.length > 0 || ownRates(fleet).size === 0) return problems;
  const message = 'clusters of fairway.yml have their own `proxiesPerMinute`, but only the shared one is used';
  return [{ code: 'cluster-unknown', severity: 'warning', message, hint }];
}

/** `proxiesPerMinute` by the names of the clusters that have their own. */
export function ownRates({ clusters = new Map() }: Fleet): ReadonlyMap<string, number> {
  return new Map(
    [...clusters].flatMap(([name, { proxiesPerMinute: rate }]) => (rate === undefined ? [] : [[name, rate]])),
  );
}
