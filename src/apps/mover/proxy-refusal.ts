// Why the running proxy of a pod cannot be exchanged in place.
import { hasRunningBridge, incompatibility, type Pod, type Refusal } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { ProxyQuestions } from './ask-proxy.ts';
import { readCaObstacle, readRemovedRefusal } from './certificate-authority.ts';
import type { PodMove } from './move-context.ts';
import { unanswered } from './refusals.ts';

/** With another trust domain, all requests of a restarted pod can fail. */
const differenceHint =
  '`fairway doctor` compares the revisions; if this difference is intended and their proxies accept each other, restart the pod instead';

export async function readProxyRefusal(
  cluster: Cluster,
  pod: Pod,
  { injected, destination, isRescue = false }: PodMove,
  { proxy, isMover }: { readonly proxy: ProxyQuestions; readonly isMover: boolean },
): Promise<Refusal | undefined> {
  const removed = hasRunningBridge(pod) ? undefined : await readRemovedRefusal(cluster, pod, destination);
  if (removed !== undefined) return removed;
  const caObstacle = hasRunningBridge(pod) ? undefined : await readCaObstacle(cluster, pod);
  const quicObstacle = isRescue ? undefined : await proxy.readQuicObstacle();
  const difference = incompatibility(pod, injected);
  if (difference !== undefined) return { because: difference, hint: differenceHint };
  const because = caObstacle ?? quicObstacle;
  if (because !== undefined) return { because, hint: 'restart the pod instead' };
  // In a rescue, the command waits for an answer. The mover tries again by itself. Once it has begun in place, it can take no other way.
  const reason = isRescue && !isMover ? undefined : await proxy.readUnanswered();
  return reason === undefined ? undefined : unanswered(reason);
}
