// Reads what the pods of a namespace use. Many clusters have no metrics server, or do not let everyone read it.
import {
  hasMemoryLimit,
  type MemoryUse,
  type Pod,
  type PodMetrics,
  proxyName,
  readProxySize,
} from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { adminPortOf } from './observe.ts';
import { type Access, PodClient, sendTo } from './pod-client.ts';

/** By pod. Empty if the cluster does not report it. */
export async function readMetrics(cluster: Cluster, namespace: string): Promise<ReadonlyMap<string, PodMetrics>> {
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
  try {
    const list = await sendTo<{ readonly items: readonly PodMetrics[] }>(cluster, { method: 'GET', path });
    return new Map((list?.items ?? []).map((each) => [each.metadata.name, each]));
  } catch (error) {
    if (isUnavailable(error)) return new Map();
    throw error;
  }
}

/** Asks the pod's Envoy for its memory. Undefined if the pod has no limit, or Envoy cannot be reached. */
export async function askProxySize(access: Access, namespace: string, pod: Pod): Promise<MemoryUse | undefined> {
  if (!hasMemoryLimit(pod)) return undefined;
  const client = new PodClient(access, { namespace, name: pod.metadata.name });
  try {
    return readProxySize(await client.request('GET', adminPortOf(proxyName), '/memory'));
  } catch (error) {
    if (isUnavailable(error)) return undefined;
    throw error;
  }
}

function isUnavailable(error: unknown): boolean {
  return error instanceof UsageError || error instanceof TransientError;
}
