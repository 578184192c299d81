// Sends the changes of a move as server-side dry runs.
import { bridgeFor, type Pod, proxyListOf, proxyName, type Refusal } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodMove } from './move-context.ts';
import { patchAt } from './pod-client.ts';

/**
 * A refusal if a mutating policy changes images. The kubelet would then restart the application at the first patch, or no proxy would count as new.
 * @throws UsageError if the API server rejects a change
 */
export async function tryPatches(cluster: Cluster, pod: Pod, move: PodMove): Promise<Refusal | undefined> {
  const path = `/api/v1/namespaces/${move.namespace}/pods/${move.name}`;
  const [bridge, proxy] = [bridgeFor(pod, move.injected), { name: proxyName, image: move.destination.image }];
  const [withBridge, withProxy] = await Promise.all([
    patchAt<Pod>(cluster, `${path}/ephemeralcontainers?dryRun=All`, { spec: { ephemeralContainers: [bridge] } }),
    patchAt<Pod>(cluster, `${path}?dryRun=All`, { spec: { [proxyListOf(pod) ?? 'containers']: [proxy] } }),
  ]);
  const sent = new Map([...containersOf(pod), bridge, proxy].map(({ name, image }) => [name, image]));
  const returned = [...containersOf(withProxy), ...(withBridge?.spec?.ephemeralContainers ?? [])];
  const changed = returned.find(({ name, image }) => sent.has(name) && sent.get(name) !== image);
  if (changed === undefined) return undefined;
  return {
    because: `an admission policy changes the image of ${changed.name} to ${changed.image} when the pod is updated`,
    hint: 'limit that policy to the creation of pods, or restart the pod instead',
  };
}

function containersOf(pod: Pod | undefined) {
  return [...(pod?.spec?.containers ?? []), ...(pod?.spec?.initContainers ?? [])];
}
