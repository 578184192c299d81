// Reads the DestinationRules of a namespace, whose subsets can select a pod by its node.
import { nodeSubsetService, type Pod } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { listIfAllowed } from './list-at.ts';

/** The names of the Services with such a subset for the pod; `*` for all. */
export function readNodeSubsets(cluster: Cluster, namespace: string, pod: Pod): Promise<readonly string[]> {
  const path = `/apis/networking.istio.io/v1beta1/namespaces/${namespace}/destinationrules`;
  return listIfAllowed(cluster, path, (rule) => nodeSubsetService(rule, pod, namespace));
}
