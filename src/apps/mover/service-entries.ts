// Reads the ServiceEntries of a namespace, which can select pods as Services do.
import { entryObstacle, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanEntry } from './lean-objects.ts';
import { listIfAllowed } from './list-at.ts';

/** Why a ServiceEntry prevents the restart of the pod's own proxy; undefined if none does. */
export async function readEntryObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  const path = `/apis/networking.istio.io/v1beta1/namespaces/${namespace}/serviceentries`;
  // RBAC also forbids a type that the cluster does not serve. If it is served, no move begins without this right.
  return entryObstacle(pod, await listIfAllowed(cluster, path, leanEntry));
}
