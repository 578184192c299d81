// The state of a proxy, from Envoy's admin port.
import { type JsonValue, parseObject, valueAt } from '../../std/json.ts';
import { checkReadiness, noLatches } from '../proxy/index.ts';

export interface EnvoyFacts {
  /** Whether it has its configuration and has started. */
  readonly isReady: boolean;
  /** Whether it accepts connections. */
  readonly isOpen: boolean;
}

const names = [
  'listener_manager.(listener_stopped|workers_started)',
  'server.state',
  '(cluster_manager.cds|listener_manager.lds).update_(success|rejected)',
];

export const envoyQuery = `/stats?usedonly&filter=${encodeURIComponent(`^(${names.join('|')})$`)}`;

/** Reads the answer to `envoyQuery`. */
export function readEnvoy(text: string): EnvoyFacts {
  const stats = { kind: 'body', text } as const;
  const facts = {
    terminating: false,
    config: stats,
    live: stats,
    grpcBootstrap: undefined,
    dnsTable: 'not-needed',
  } as const;
  const [{ ready }] = checkReadiness(noLatches, facts);
  // Envoy does not report this counter before it has stopped a listener.
  return { isReady: ready, isOpen: !/^listener_manager\.listener_stopped: [1-9]/m.test(text) };
}

/** The clusters of the application's traffic. Istio switches the statistics of listeners off, but not those of hosts. */
export const trafficQuery = `/clusters?filter=${encodeURIComponent('bound|Passthrough')}`;

export interface Traffic {
  /** Requests, and connections that are not HTTP, which have not ended. */
  readonly active: number;
  /** All that have begun. */
  readonly total: number;
}

/** Adds lines of the answer to `trafficQuery`, which has 1.7 KB for each endpoint that the proxy knows. */
export function readTraffic(text: string, before: Traffic = { active: 0, total: 0 }): Traffic {
  const sums = { ...before };
  const counts = text.matchAll(
    /^(?:(?:in|out)bound[|_.]|(?:Inbound)?PassthroughCluster::).*::rq_(active|total)::(\d+)$/gm,
  );
  for (const [, name, count] of counts) sums[name as keyof Traffic] += Number(count);
  return sums;
}

/**
 * Envoy lists only the current endpoints of current clusters, but older ones keep their connections. Istio's standard metrics still count these,
 * unless they are HTTP. `server.total_connections` would not do: it includes idle HTTP connections, which stay for an hour.
 */
export const connectionsQuery = `/stats?usedonly&filter=${encodeURIComponent('istio_tcp_connections_')}`;

/** Adds lines of the answer to `connectionsQuery`. The sum of all lines is the number of open connections. */
export function readConnections(text: string, before = 0): number {
  let open = before;
  for (const [, name, count] of text.matchAll(/^istiocustom\.istio_tcp_connections_(opened|closed)_total.*: (\d+)$/gm))
    open += name === 'opened' ? Number(count) : -Number(count);
  return open;
}

/** The control plane that an Envoy uses, from the answer to `/server_info`. */
export function controlPlaneOf(text: string): string | undefined {
  const address = valueAt<JsonValue>(parseObject(text), ['node', 'metadata', 'PROXY_CONFIG', 'discoveryAddress']);
  return typeof address === 'string' ? address : undefined;
}
