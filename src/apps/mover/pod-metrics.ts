// Reads what the pods of a namespace use. Many clusters have no metrics server, or do not let everyone read it.
import type { PodMetrics } from '../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { sendTo } from './pod-client.ts';

/** By pod. Empty if the cluster does not report it. */
export async function readMetrics(cluster: Cluster, namespace: string): Promise<ReadonlyMap<string, PodMetrics>> {
  const path = `/apis/metrics.k8s.io/v1beta1/namespaces/${namespace}/pods`;
  try {
    const list = await sendTo<{ readonly items: readonly PodMetrics[] }>(cluster, { method: 'GET', path });
    return new Map((list?.items ?? []).map((each) => [each.metadata.name, each]));
  } catch (error) {
    if (error instanceof UsageError || error instanceof TransientError) return new Map();
    throw error;
  }
}
