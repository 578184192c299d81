// Reads the controller of a pod. The account of a move may list controllers, but not get them.
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { ownerOf, qualifiedKind } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { type Keep, listIfAllowed } from './list-at.ts';

const collections = new Map([
  ['ReplicaSet', '/apis/apps/v1/namespaces/NAMESPACE/replicasets'],
  ['StatefulSet', '/apis/apps/v1/namespaces/NAMESPACE/statefulsets'],
  ['DaemonSet', '/apis/apps/v1/namespaces/NAMESPACE/daemonsets'],
  ['Job', '/apis/batch/v1/namespaces/NAMESPACE/jobs'],
  ['ReplicationController', '/api/v1/namespaces/NAMESPACE/replicationcontrollers'],
]);

/** Undefined if the pod has no controller of a built-in kind, or the account may not list that kind. */
export async function readController<T>(
  cluster: Cluster,
  namespace: string,
  pod: Pod,
  keep: Keep<T>,
): Promise<T | undefined> {
  const owner = ownerOf(pod);
  const collection = owner && collections.get(qualifiedKind(owner) ?? owner.kind);
  if (owner === undefined || collection === undefined) return undefined;
  const selector = encodeURIComponent(`metadata.name=${owner.name}`);
  return (
    await listIfAllowed(cluster, `${collection.replace('NAMESPACE', namespace)}?fieldSelector=${selector}`, keep)
  )[0];
}
