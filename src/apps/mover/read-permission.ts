// Reads what decides whether the proxy of a pod may restart now.
import {
  availabilityWait,
  hasRivals,
  needsRollOutCheck,
  type Pod,
  type RestartPermission,
  restartObstacle,
  restartPermission,
  type Service,
} from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanPod, leanService } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import { readNodeSubsets } from './node-subsets.ts';
import { readController } from './pod-controller.ts';
import { readObstacle } from './restart-obstacles.ts';
import { readEntryObstacle } from './service-entries.ts';

interface Request {
  readonly namespace: string;
  /** The names of the pods whose proxies this call restarts. */
  readonly restarting: ReadonlySet<string>;
  readonly nowMs: () => number;
  /** A rescue does not wait for `minReadySeconds`, because that would also delay the rescue of other workloads. */
  readonly isRescue: boolean;
}

export async function readPermission(
  cluster: Cluster,
  pod: Pod,
  { namespace, restarting, nowMs, isRescue }: Request,
): Promise<{ readonly permission: RestartPermission; readonly services: readonly Service[] }> {
  const obstacle =
    restartObstacle(pod, nowMs()) ??
    (await readObstacle(cluster, namespace, pod)) ??
    (await readEntryObstacle(cluster, namespace, pod));
  if (obstacle !== undefined) return { permission: { kind: 'never', because: obstacle }, services: [] };
  const [pods, services, nodeSubsets] = await Promise.all([
    listAt(cluster, `/api/v1/namespaces/${namespace}/pods`, leanPod),
    listAt(cluster, `/api/v1/namespaces/${namespace}/services`, leanService),
    readNodeSubsets(cluster, namespace, pod),
  ]);
  const state = { pods, services, nodeSubsets, restarting, nowMs: nowMs() };
  const found = restartPermission(pod, state);
  const permission = found.kind === 'now' && hasRivals(pod, pods) ? ({ ...found, isContested: true } as const) : found;
  if (isRescue || !['now', 'publish'].includes(permission.kind) || !needsRollOutCheck(pod))
    return { permission, services };
  const wait = await readController(cluster, namespace, pod, (each) => availabilityWait(pod, each, state));
  return { permission: wait ?? permission, services };
}
