// Reads the ServiceEntries of a namespace, which can select pods as Services do.
import { entriesOf, type Pod, restartPermission, type ServiceEntry } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanEntry, leanPod } from './lean-objects.ts';
import { listAt, listIfAllowed } from './list-at.ts';

export async function readEntries(cluster: Cluster, namespace: string): Promise<readonly ServiceEntry[]> {
  // RBAC also forbids a type that the cluster does not serve. If it is served, no move begins without this right.
  return await listIfAllowed(
    cluster,
    `/apis/networking.istio.io/v1beta1/namespaces/${namespace}/serviceentries`,
    leanEntry,
  );
}

/** Why a ServiceEntry will prevent the restart of the pod's own proxy; undefined if none will. */
export async function readEntryObstacle(cluster: Cluster, namespace: string, pod: Pod): Promise<string | undefined> {
  const entries = entriesOf(pod, await readEntries(cluster, namespace));
  if (entries.length === 0) return undefined;
  const pods = await listAt(cluster, `/api/v1/namespaces/${namespace}/pods`, leanPod);
  const permission = restartPermission(pod, { pods, services: [], entries, restarting: new Set(), nowMs: 0 });
  return permission.kind === 'never' ? permission.because : undefined;
}
