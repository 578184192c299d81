// Selects the pods that a call of `fairway move` names: by their workloads, by labels, or all of a namespace.
import { deploymentConfigOf, isOver, type Pod, proxyOf } from '../../core/sidecar/handover/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { controllerKey, proxyRevision, type Selecting } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { list, metadataOnly, type Named } from '../shared/list-objects.ts';
import { runningPods } from '../shared/pods.ts';
import {
  type MeshWideOptions,
  readConfigurationFor,
  readMeshWide,
  readSelectingFor,
} from '../shared/selecting-objects.ts';
import { sharedRead } from '../shared/shared-read.ts';

/** The short names of kubectl and oc. */
const shortNames: Readonly<Record<string, string>> = {
  po: 'pod',
  deploy: 'deployment',
  sts: 'statefulset',
  ds: 'daemonset',
  rs: 'replicaset',
  cj: 'cronjob',
  rc: 'replicationcontroller',
  dc: 'deploymentconfig',
};

interface Choice {
  readonly namespace: string;
  /** `KIND/NAME`; empty: every pod. */
  readonly workloads: readonly string[];
  readonly selector: string | undefined;
  /** The command has not named the namespace, so it is not an error if all its pods have ended. */
  readonly allNamespaces?: boolean | undefined;
}

/**
 * The chosen pods that have a proxy. CronJobs and roll-outs leave pods that are over: these count only if the command names them.
 * @throws UsageError if a workload has no pods
 */
export async function selectPods(
  cluster: Cluster,
  { namespace, workloads, selector, allNamespaces }: Choice,
): Promise<readonly Pod[]> {
  const query = selector === undefined ? '' : `?labelSelector=${encodeURIComponent(selector)}`;
  const pods = await list<Pod>(cluster, `/api/v1/namespaces/${namespace}/pods${query}`);
  const named = new Set(workloads.map(keyOf));
  const meshed = pods.filter(
    (pod) => proxyOf(pod) !== undefined && (!isOver(pod) || named.has(`pod/${pod.metadata.name}`)),
  );
  if (meshed.length === 0 && allNamespaces !== true)
    throw new UsageError(`no pod with a proxy was found in namespace ${namespace}`, {
      hint: `kubectl -n ${namespace} get pods`,
    });
  if (workloads.length === 0) return meshed;
  const keys = workloads.map(keyOf);
  const owners = await ownersOf(cluster, namespace);
  const owned = meshed.map((pod) => ({ pod, chain: chainOf(pod, owners) }));
  const missing = workloads.find((_, i) => !owned.some(({ chain }) => chain.includes(keys[i] ?? '')));
  if (missing !== undefined)
    throw new UsageError(`namespace ${namespace} has no pods with a proxy of ${missing}`, {
      hint: `kubectl -n ${namespace} get pods`,
    });
  return owned.flatMap(({ pod, chain }) => (chain.some((key) => keys.includes(key)) ? pod : []));
}

/** The namespaces with pods that have a proxy and these labels, sorted. */
export async function meshedNamespaces(cluster: Cluster, selector: string | undefined): Promise<readonly string[]> {
  const query = selector === undefined ? '' : `&labelSelector=${encodeURIComponent(selector)}`;
  const names = new Set<string>();
  await list(cluster, `${runningPods}${query}`, metadataOnly, (object) => {
    const { metadata } = object as Named;
    if (proxyRevision(metadata) !== undefined && metadata.namespace !== undefined) names.add(metadata.namespace);
  });
  if (names.size === 0) throw new UsageError('no pod with a proxy was found', { hint: 'kubectl get pods -A' });
  return [...names].sort();
}

function keyOf(workload: string): string {
  const [kind = '', name, ...rest] = workload.split('/');
  if (name === undefined || name === '' || rest.length > 0)
    throw new UsageError(`${workload} does not name a workload`, {
      hint: 'write its kind first, such as deployment/web',
    });
  const plain = (kind.split('.')[0] ?? '').toLowerCase();
  return `${shortNames[plain] ?? plain.replace(/s$/, '')}/${name}`;
}

type Owners = ReadonlyMap<string, string>;

/** The controllers of the objects that themselves control pods: ReplicaSets and Jobs. */
async function ownersOf(cluster: Cluster, namespace: string): Promise<Owners> {
  const kinds = { replicaset: 'apps/v1', job: 'batch/v1' } as const;
  const found = Object.entries(kinds).map(async ([kind, group]) => {
    const objects = await list(cluster, `/apis/${group}/namespaces/${namespace}/${kind}s`, metadataOnly);
    return (objects as readonly Named[]).flatMap(({ metadata }) => {
      const owner = controllerKey(metadata)?.toLowerCase();
      return owner === undefined ? [] : [[`${kind}/${metadata.name}`, owner] as const];
    });
  });
  return new Map((await Promise.all(found)).flat());
}

/** The pod, its controller, the controller's controller. */
function chainOf(pod: Pod, owners: Owners): readonly string[] {
  const { metadata } = pod;
  const first = controllerKey(metadata)?.toLowerCase();
  const second = owners.get(first ?? '') ?? deploymentConfigOf(pod)?.toLowerCase();
  return [`pod/${metadata.name}`, ...[first, second].filter((key) => key !== undefined)];
}

export type ReadSelectors = (namespace: string) => Promise<readonly Selecting[]>;

/** Returns a function that reads the selectors and configuration that may lose pods of a namespace when their revision changes. */
export function revisionSelectors(cluster: Cluster, nowMs: () => number, options: MeshWideOptions = {}): ReadSelectors {
  const read = options.isForMachines === true ? readConfigurationFor : readSelectingFor;
  const readShared = sharedRead(() => readMeshWide(cluster, options), nowMs);
  // Pods that begin to move at the same time share one read of their namespace.
  const running = new Map<string, ReturnType<ReadSelectors>>();
  return (namespace) => {
    const objects =
      running.get(namespace) ?? read(cluster, namespace, readShared).finally(() => running.delete(namespace));
    running.set(namespace, objects);
    return objects;
  };
}
