// Pods whose proxy no injector has added. A dry run does not show their revision.

import { unreachedHint } from '../../core/rollout/reach/index.ts';
import type { Pod, Refusal } from '../../core/sidecar/handover/index.ts';
import { injectedRevision, managedGatewayKey, proxyRevision } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readTaggedRevision } from './new-pod.ts';
import { ofGateway } from './refusals.ts';

export function uninjectedRefusal({ metadata }: Pod): Refusal | undefined {
  if (metadata.labels?.[managedGatewayKey] !== undefined) return ofGateway;
  if (injectedRevision(metadata) !== undefined || proxyRevision(metadata) === undefined) return undefined;
  return { because: 'its template contains the proxy, and switches injection off', hint: unreachedHint('own-proxy') };
}

export async function hasRevision(cluster: Cluster, pod: Pod, revision: string | undefined): Promise<boolean> {
  const own = proxyRevision(pod.metadata);
  if (revision === undefined || revision === own) return true;
  return own !== undefined && (await readTaggedRevision(cluster, revision)) === own;
}
