// Reads what the replacement of a pod depends on. It uses no cache, because an eviction must follow from current counts.
import {
  addedLabelRefusal,
  addedLabels,
  adoptionRefusal,
  claimRefusal,
  claimsOf,
  type Deployment,
  dependsOnHash,
  hashKey,
  type Observed,
  type Replacement,
  type ReplicaSet,
  type Replicas,
} from '../../core/progress/replace/index.ts';
import type { Pod, Refusal } from '../../core/sidecar/handover/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import { configuringTypes, listPath, ownerOf, selectingTypes } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { leanBudget, leanPod, leanSet } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import { readAt } from './pod-client.ts';

/** Undefined if the pod does not belong to a Deployment. */
export async function readOwners(cluster: Cluster, namespace: string, pod: Pod): Promise<Observed | undefined> {
  const owner = ownerOf(pod);
  if (owner?.kind !== 'ReplicaSet') return undefined;
  const set = await read<ReplicaSet>(cluster, `${apps(namespace)}/replicasets`, owner.name);
  const top = set && ownerOf(set);
  const replicas = top?.kind === 'Deployment' ? await readReplicas(cluster, namespace, top.name) : undefined;
  return set && replicas && { pod, set, replicas };
}

export async function readFormerOwners(
  cluster: Cluster,
  namespace: string,
  { deployment, replicaSet }: Replacement,
): Promise<{ readonly set: ReplicaSet | undefined; readonly replicas: Replicas | undefined }> {
  const set = await read<ReplicaSet>(cluster, `${apps(namespace)}/replicasets`, replicaSet);
  return { set, replicas: await readReplicas(cluster, namespace, deployment) };
}

/** Reads one claim after the other, because a template can name thousands. */
export async function readClaimRefusal(
  cluster: Cluster,
  namespace: string,
  set: ReplicaSet,
): Promise<Refusal | undefined> {
  for (const name of claimsOf(set)) {
    const claim = await read<JsonObject>(cluster, `/api/v1/namespaces/${namespace}/persistentvolumeclaims`, name);
    const refusal = claim && claimRefusal(claim);
    if (refusal !== undefined) return refusal;
  }
  return undefined;
}

/** The budgets, and the objects that prevent the replacement of the pod. */
export async function readSelecting(cluster: Cluster, namespace: string, pod: Pod): Promise<readonly JsonObject[]> {
  const isObstacle = dependsOnHash(pod);
  const lists = [...selectingTypes, ...configuringTypes].map(async (type) => {
    const [, kind] = type;
    return await listAt(cluster, listPath(type, namespace), (item) => {
      const object = { ...(kind === 'PodDisruptionBudget' ? leanBudget(item) : item), kind };
      return kind === 'PodDisruptionBudget' || isObstacle(object) ? object : undefined;
    });
  });
  return (await Promise.all(lists)).flat();
}

export async function readLabelRefusal(cluster: Cluster, namespace: string, pod: Pod, created: Pod) {
  if (addedLabels(pod, created).length === 0) return undefined;
  const lists = [...selectingTypes, ...configuringTypes].map((type) =>
    listAt(cluster, listPath(type, namespace), (item) => addedLabelRefusal(pod, created, { ...item, kind: type[1] })),
  );
  return (await Promise.all(lists)).flat()[0];
}

/** The kinds that adopt pods without an owner. The queries leave out ReplicaSets of Deployments, and Jobs that Kubernetes has labelled with their uid. */
const adoptingTypes = [
  [['apps/v1', 'DaemonSet', 'daemonsets'], ''],
  [['v1', 'ReplicationController', 'replicationcontrollers'], ''],
  [['apps/v1', 'ReplicaSet', 'replicasets'], `?labelSelector=!${hashKey}`],
  [['batch/v1', 'Job', 'jobs'], '?labelSelector=!controller-uid'],
] as const;

export async function readAdoptionRefusal(cluster: Cluster, namespace: string, pod: Pod): Promise<Refusal | undefined> {
  const lists = adoptingTypes.map(([type, query]) =>
    listAt(cluster, listPath(type, namespace) + query, (item) => adoptionRefusal(pod, { ...item, kind: type[1] })),
  );
  return (await Promise.all(lists)).flat()[0];
}

async function readReplicas(cluster: Cluster, namespace: string, name?: string): Promise<Replicas | undefined> {
  const deployment = await read<Deployment>(cluster, `${apps(namespace)}/deployments`, name);
  if (deployment === undefined) return undefined;
  const labels = Object.entries(deployment.spec.selector.matchLabels ?? {}).map(([key, value]) => `${key}=${value}`);
  const query = `?labelSelector=${encodeURIComponent(labels.join(','))}`;
  const sets = await listAt(cluster, `${apps(namespace)}/replicasets${query}`, leanSet);
  return { deployment, sets, pods: await listAt(cluster, `/api/v1/namespaces/${namespace}/pods${query}`, leanPod) };
}

function apps(namespace: string): string {
  return `/apis/apps/v1/namespaces/${namespace}`;
}

/** The API server does not validate the names in owner references and volumes. */
async function read<T>(cluster: Cluster, path: string, name = ''): Promise<T | undefined> {
  return await readAt<T>(cluster, `${path}/${encodeURIComponent(name)}`);
}
