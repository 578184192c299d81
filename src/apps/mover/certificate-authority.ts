// Whether a proxy that starts in a pod can get a certificate. Its CA is the one that was injected, also after a move.
import { caServiceOf, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readEndpoints } from '../shared/service-endpoints.ts';

/** Why no proxy can start in the pod. Undefined if one can, or if the cluster does not show it. */
export async function readCaObstacle(cluster: Cluster, pod: Pod): Promise<string | undefined> {
  const ca = caServiceOf(pod);
  if (ca === undefined || !(await readEndpoints(cluster, ca)).isSilent) return undefined;
  return `its proxy gets certificates from the Service ${ca.namespace}/${ca.name}, which is missing or has no ready pod`;
}
