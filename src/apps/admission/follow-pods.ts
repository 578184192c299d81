// Watches pods, to learn their kind of sidecar and to find proxies that fail to start. The pods themselves are not kept.
import {
  FailingProxies,
  type KnownOwners,
  ProvenKinds,
  startingPods,
  workingPods,
} from '../../core/admission/review/index.ts';
import type { Cluster, Follower } from '../../ports/cluster.ts';

const pods = { group: '', version: 'v1', plural: 'pods' };

/** The keys of the watches of `followPods` in metrics. */
export const podWatches = Object.keys(workingPods).map(keyOf);

export function followPods(cluster: Cluster, followings: Map<string, Follower>, owners: KnownOwners): ProvenKinds {
  const kinds = new ProvenKinds(owners);
  const sink = { put: (pod: unknown) => kinds.put(pod), remove: () => {} };
  for (const [phase, fields] of Object.entries(workingPods))
    followings.set(keyOf(phase), cluster.follow({ ...pods, fields }, 'metadata', sink));
  return kinds;
}

/** The server's readiness does not wait for this list. It has whole pods, so a tenant could make it very long. */
export function followStartingPods(
  cluster: Cluster,
  followings: Map<string, Follower>,
  nowMs: () => number,
): FailingProxies {
  const proxies = new FailingProxies();
  const sink = { put: (pod: unknown) => proxies.put(pod, nowMs()), remove: (uid: string) => proxies.remove(uid) };
  followings.set(keyOf('starting'), cluster.follow({ ...pods, fields: startingPods }, 'objects', sink));
  return proxies;
}

function keyOf(phase: string): string {
  return `${phase}-pods.`;
}
