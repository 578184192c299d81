// Reads how often workloads are deployed, and whose roll-out fails.
import { lastDeploy } from '../../core/admission/review/index.ts';
import { type Activity, workloadKey } from '../../core/rollout/inventory/index.ts';
import { withoutUndefined } from '../../core/std/json.ts';
import { parseTimestamp } from '../../core/std/rfc3339.ts';
import { ownerOf } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { templateCounters, type Workload } from '../shared/lean-workload.ts';
import type { Named } from '../shared/list-objects.ts';
import { readStuck } from '../shared/workloads.ts';

export async function readActivity(
  cluster: ApiServer,
  workloads: readonly Workload[],
  replicaSets: readonly Named[],
): Promise<ReadonlyMap<string, Activity>> {
  const rolling = workloads.filter(({ spec }) => spec?.updateStrategy?.type !== 'OnDelete');
  const problems = await readStuck(cluster, rolling);
  const stuck = new Map(problems.map(({ path, message, hint = '' }) => [path, { message, remedy: hint }]));
  const rollouts = newestRollouts(replicaSets);
  return new Map(
    workloads.map((workload) => {
      const { namespace = '', name, creationTimestamp } = workload.metadata;
      const key = workloadKey({ namespace, kind: workload.kind, name });
      const [createdMs, deployedMs] = [parseTimestamp(creationTimestamp), deployedMsOf(workload, rollouts.get(key))];
      const failure = stuck.get(key) ?? failureOf(workload);
      return [key, { createdMs, deployedMs, redeploys: redeploysOf(workload), failure }];
    }),
  );
}

/** When the newest ReplicaSet of each workload was created. Timestamps of Kubernetes can be compared as text. */
function newestRollouts(replicaSets: readonly Named[]): ReadonlyMap<string, string> {
  const newest = new Map<string, string>();
  for (const set of replicaSets) {
    const { namespace = '', creationTimestamp = '' } = set.metadata;
    const { kind = '', name = '' } = ownerOf(set) ?? {};
    const key = workloadKey({ namespace, kind, name });
    if (creationTimestamp > (newest.get(key) ?? '')) newest.set(key, creationTimestamp);
  }
  return newest;
}

/** As Krispr decides. Without a stamp or a ReplicaSet it is unknown, because ControllerRevisions are not read. */
function deployedMsOf({ record }: Workload, rollout: string | undefined): number | undefined {
  if (record === undefined || (record.stamp ?? rollout) === undefined) return undefined;
  const newest = withoutUndefined({ newestRolloutMs: parseTimestamp(rollout) });
  const deploy = lastDeploy({ chain: [record], end: { kind: 'top' }, ...newest }, Number.POSITIVE_INFINITY);
  return deploy.kind === 'at' ? deploy.atMs : undefined;
}

function redeploysOf({ metadata: { annotations = {} } }: Workload): number {
  return (templateCounters.map((key) => Number(annotations[key])).find((count) => count > 1) ?? 1) - 1;
}

function failureOf({ status }: Workload): Activity['failure'] {
  if (status?.conditions?.some((each) => each.type === 'Progressing' && each.status === 'False') !== true)
    return undefined;
  return { message: 'its roll-out makes no progress', remedy: 'repair its new pods, or undo the deploy' };
}
