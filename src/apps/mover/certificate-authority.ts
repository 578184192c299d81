// Whether a proxy that starts in a pod can reach its CA and its control plane. The CA is the one that was injected, also after a move.
import {
  caServiceOf,
  controlPlaneServiceOf,
  type Destination,
  type Pod,
  type Refusal,
  recordOf,
  serviceAt,
} from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readEndpoints, type Service } from '../shared/service-endpoints.ts';

/** Why no proxy can start in the pod. Undefined if one can, or if the cluster does not show it. */
export async function readCaObstacle(cluster: Cluster, pod: Pod): Promise<string | undefined> {
  const ca = caServiceOf(pod);
  if (ca === undefined || !(await isSilent(cluster, ca))) return undefined;
  return `its proxy gets certificates from the Service ${ca.namespace}/${ca.name}, which is missing or has no ready pod`;
}

/** A bridge keeps its configuration while its control plane is down, but a proxy that starts then does not get ready. */
export async function readControlPlaneObstacle(cluster: Cluster, pod: Pod): Promise<string | undefined> {
  const service = controlPlaneServiceOf(pod);
  return service !== undefined && (await isSilent(cluster, service)) ? silentText(service) : undefined;
}

const silentText = ({ namespace, name }: Service): string =>
  `the control plane ${namespace}/${name} is missing or has no ready pod`;

/** A pod with a separate CA can outlast its first control plane. The way back needs no injector, so nothing else would notice that. */
export async function readRemovedRefusal(cluster: Cluster, pod: Pod, to: Destination): Promise<Refusal | undefined> {
  const { from } = recordOf(pod) ?? {};
  const service = from?.separateCa !== undefined && from.revision === to.revision ? serviceAt(to.address) : undefined;
  if (service === undefined || !(await isSilent(cluster, service))) return undefined;
  return {
    because: silentText(service),
    hint: 'start it again, or move the pod to another revision',
  };
}

/** Without the Service, the bridge does not get ready, and the pod keeps its proxy. So a failed request need not stop the move. */
async function isSilent(cluster: Cluster, service: Service): Promise<boolean> {
  return (await readEndpoints(cluster, service).catch(() => undefined))?.isSilent === true;
}
