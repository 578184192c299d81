// What can break after a hold is released. An owner cannot read rollouts.yml, so a dry run shows the next revision.
import type { Problem } from '../../core/std/errors.ts';
import { unserved } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { selectPods } from '../move/select-pods.ts';
import type { Target } from '../shared/change/namespace-sidecars.ts';
import { readLostObjects } from './hold-problems.ts';
import { readNewPodProblems } from './new-pods.ts';
import { tryPod } from './place-hold.ts';

/** Krispr needs a moment to see the release. */
const waitsMs = [250, 500, 1250];

export async function readReleaseWarnings(
  cluster: Cluster,
  held: Target,
  sleep: (ms: number) => Promise<void>,
): Promise<readonly Problem[]> {
  const { namespace } = held;
  for (const waitMs of waitsMs) {
    await sleep(waitMs);
    const pod = await tryPod(cluster, namespace, unserved);
    if (pod.kind === 'rejected') return [rejected(held, pod.message)];
    if (pod.injected === undefined) return [];
    if (pod.injected !== held.revision) return await readWarnings(cluster, { namespace, revision: pod.injected });
  }
  return [];
}

async function readWarnings(cluster: Cluster, next: Target): Promise<readonly Problem[]> {
  const pods = await selectPods(cluster, {
    namespace: next.namespace,
    workloads: [],
    selector: undefined,
    allNamespaces: true,
  });
  const problems = [...(await readLostObjects(cluster, pods, next)), ...(await readNewPodProblems(cluster, next))];
  return problems.map((each) => ({ ...each, severity: 'warning' }));
}

function rejected({ namespace: path, revision }: Target, cause: string): Problem {
  const message = `new pods may not start, because a dry-run pod was rejected: ${cause}`;
  const hint = `if the next revision is the cause, hold the namespace on ${revision} again`;
  return { code: 'sidecar-rejected', severity: 'warning', path, message, hint };
}
