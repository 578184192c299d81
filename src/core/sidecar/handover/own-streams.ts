// Streams that Envoy itself opens, for access logs and for SkyWalking's traces. They never end, so a move must not wait for them.
import { detachText } from '../../std/detach.ts';
import type { Traffic } from './envoy-facts.ts';

export const listenersQuery = '/config_dump?resource=dynamic_listeners';

export interface Collectors {
  readonly clusters: ReadonlySet<string>;
  /** Whether the next cluster in the text is a collector. */
  readonly isNext?: boolean;
}

/** The pod is not trusted. */
const maxClusters = 100;

/** Adds lines of the answer to `listenersQuery`. In the configuration of a gRPC logger, the cluster follows `log_name`. */
export function readCollectors(text: string, before?: Collectors): Collectors {
  const clusters = new Set(before?.clusters);
  let isNext = before?.isNext === true;
  for (const [, cluster] of text.matchAll(
    /^ *"log_name": |\.SkyWalkingConfig",$|^ *"cluster_name": "(.{1,256})",?$/gm,
  )) {
    if (isNext && cluster !== undefined && clusters.size < maxClusters) clusters.add(detachText(cluster));
    isNext = cluster === undefined;
  }
  return { clusters, isNext };
}

export function withoutCollectors(traffic: Traffic, { clusters }: Collectors): Traffic {
  const hosts = new Map(traffic.hosts);
  let { active } = traffic;
  for (const [key, host] of hosts)
    if (clusters.has(key.split('::')[0] ?? '')) {
      active -= host.rq_active;
      hosts.delete(key);
    }
  return { ...traffic, active, hosts };
}
