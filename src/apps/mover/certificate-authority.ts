// Whether a proxy that starts in a pod can get a certificate. Its CA is the one that was injected, also after a move.
import { caServiceOf, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readEndpoints } from '../shared/service-endpoints.ts';

/** Why no proxy can start in the pod. Undefined if one can, or if the cluster does not show it. */
export async function readCaObstacle(cluster: Cluster, pod: Pod): Promise<string | undefined> {
  const ca = caServiceOf(pod);
  // Without its CA, the bridge does not get ready, and the pod keeps its proxy. So a failed request need not stop the move.
  const endpoints = ca && (await readEndpoints(cluster, ca).catch(() => undefined));
  if (ca === undefined || endpoints?.isSilent !== true) return undefined;
  return `its proxy gets certificates from the Service ${ca.namespace}/${ca.name}, which is missing or has no ready pod`;
}
