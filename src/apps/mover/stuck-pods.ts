// Pods that have not been ready for minutes. Their Services cannot publish another pod, so its own proxy may be unable to restart.
import { readyOrStuck, type StuckPods } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanPod, leanService } from './lean-objects.ts';
import { listAt } from './list-at.ts';

/** Undefined if the namespace has none. */
export async function readStuckPods(
  cluster: Cluster,
  namespace: string,
  nowMs: number,
): Promise<StuckPods | undefined> {
  const path = `/api/v1/namespaces/${namespace}`;
  const pods = readyOrStuck(await listAt(cluster, `${path}/pods`, leanPod), nowMs);
  return pods && { pods, services: await listAt(cluster, `${path}/services`, leanService) };
}
