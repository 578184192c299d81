// Requests to endpoints that Envoy no longer lists. Istio up to 1.30 removes the endpoint of a pod that is not ready, as each pod is for a
// moment during its own move. Envoy keeps the requests, and counts from zero when the endpoint comes back.
// The same happens when istiod changes a cluster. That includes the inbound cluster, whose endpoint is the pod's own application.
import type { Traffic } from './envoy-facts.ts';

export interface Unlisted {
  readonly hosts: Traffic['hosts'];
  /** By host: the requests that were active at the last two readings. Most others end before the next one. */
  readonly lasting: ReadonlyMap<string, number>;
  /** The lasting requests of hosts that have gone. Nothing shows when they end. */
  readonly count: number;
}

export function trackUnlisted({ hosts }: Traffic, before: Unlisted | undefined): Unlisted {
  const begunSince = (key: string): number => (hosts.get(key)?.rq_total ?? 0) - (before?.hosts.get(key)?.rq_total ?? 0);
  let count = before?.count ?? 0;
  for (const [key, requests] of before?.lasting ?? []) if (begunSince(key) < 0) count += requests;
  const lasting = [...hosts]
    .filter(([key]) => begunSince(key) >= 0)
    .map(([key, { rq_active: active }]) => [key, active - begunSince(key)] as const)
    .filter(([, requests]) => requests > 0);
  return { hosts, lasting: new Map(lasting), count };
}
