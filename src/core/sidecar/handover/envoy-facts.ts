// The state of a proxy, from Envoy's admin port.
import { detachText } from '../../std/detach.ts';
import { textAt } from '../../std/json.ts';
import { checkReadiness, noLatches, parseStats, runningProxyConfig } from '../proxy/index.ts';

export interface EnvoyFacts {
  /** Whether it has its configuration and has started. */
  readonly isReady: boolean;
  /** Whether it accepts connections. */
  readonly isOpen: boolean;
  /** Whether it has started although it has rejected its first clusters or listeners. It then gets connections that it cannot serve. */
  readonly hasRejected: boolean;
  /** Whether a worker thread has ever needed more than 200 ms for one pass of its event loop, usually for lack of CPU time. */
  readonly wasSlow: boolean;
  /** Whether it got the request `/healthcheck/fail`. It then ends each HTTP connection after one response, and fails its readiness probe. */
  readonly isDraining: boolean;
}

const names = [
  'listener_manager.(listener_stopped|workers_started)',
  'server.(live|state|worker_[0-9]+.watchdog_miss)',
  '(cluster_manager.cds|listener_manager.lds).update_(success|rejected)',
];

export const envoyQuery = `/stats?usedonly&filter=${encodeURIComponent(`^(${names.join('|')})$`)}`;

/** Reads the answer to `envoyQuery`. */
export function readEnvoy(text: string): EnvoyFacts {
  // The step `drain` can change the state to draining. Such an Envoy still serves its connections.
  const stats = { kind: 'body', text: text.replace(/^server\.state: 1$/m, 'server.state: 0') } as const;
  const facts = {
    terminating: false,
    config: stats,
    live: stats,
    grpcBootstrap: undefined,
    dnsTable: 'not-needed',
  } as const;
  const [{ ready }] = checkReadiness(noLatches, facts);
  // Envoy does not report a counter before it has counted something.
  const { values } = parseStats(text);
  const has = (name: string): boolean => (values.get(name) ?? 0) > 0;
  const isRejected = (type: string): boolean => has(`${type}.update_rejected`) && !has(`${type}.update_success`);
  const hasRejected =
    has('listener_manager.workers_started') && ['cluster_manager.cds', 'listener_manager.lds'].some(isRejected);
  const wasSlow = [...values.keys()].some((name) => name.endsWith('.watchdog_miss') && has(name));
  // `server.state` follows only seconds later.
  const isDraining = values.get('server.live') === 0;
  return { isReady: ready, isOpen: !has('listener_manager.listener_stopped'), hasRejected, wasSlow, isDraining };
}

/** Istio switches the statistics of listeners off, but not those of hosts. */
export const trafficQuery = '/clusters';

/** The clusters of Istio's bootstrap, and those of HBONE, which count each idle tunnel as a request. All others can have the application's traffic, also those of EnvoyFilters. */
const ownClusters =
  /^(?:agent|prometheus_stats|(?:sds|sds-files|xds)-grpc|sds-external|zipkin|lightstep|datadog_agent|envoy_(?:metrics|accesslog)_service|(?:inner_|outer_)?connect_originate|main_internal|encap)::/;

export interface Traffic {
  /** Requests, and connections that are not HTTP, which have not ended. */
  readonly active: number;
  /** All that have begun. */
  readonly total: number;
  /** The hosts that the proxy has used, by cluster and address. */
  readonly hosts: ReadonlyMap<string, Host>;
}

type HostStatistic = 'cx_active' | 'cx_connect_fail' | 'cx_total' | 'rq_active' | 'rq_total';
type Host = Readonly<Record<HostStatistic, number>>;

const unusedHost: Host = { cx_active: 0, cx_connect_fail: 0, cx_total: 0, rq_active: 0, rq_total: 0 };

/** The pod is not trusted, and its answer can have any length. The requests of further hosts are counted, but not their handshakes. */
const maxHosts = 1000;
const maxKeyLength = 300;

/** Adds lines of the answer to `trafficQuery`, which has 1.7 KB for each endpoint that the proxy knows. */
export function readTraffic(text: string, before?: Traffic): Traffic {
  let { active = 0, total = 0 } = before ?? {};
  const hosts = new Map(before?.hosts);
  const counts = text.matchAll(/^(.*)::(cx_connect_fail|(?:cx|rq)_(?:active|total))::([1-9]\d*)$/gm);
  for (const [, key = '', name = '', count] of counts) {
    if (ownClusters.test(key)) continue;
    if (!hosts.has(key) && hosts.size < maxHosts && key.length <= maxKeyLength) hosts.set(detachText(key), unusedHost);
    const host = hosts.get(key);
    if (host !== undefined) hosts.set(key, { ...host, [name]: host[name as HostStatistic] + Number(count) });
    if (name === 'rq_active') active += Number(count);
    if (name === 'rq_total') total += Number(count);
  }
  return { active, total, hosts };
}

/** For each host: its connections that wait for their first request, and when the last connection began. */
export type Handshakes = ReadonlyMap<string, HostHandshakes>;

interface HostHandshakes {
  readonly host: Host;
  readonly count: number;
  readonly sinceMs: number;
}

/** Longer than Istio's `connectTimeout` of 10 s. A connection that is still unused after that is idle, because its request was cancelled. */
const handshakeMs = 15_000;

/**
 * A host does not count a request while Envoy connects to it, which can take three timeouts if the host is overloaded. But it counts the
 * connection from its beginning, and Envoy connects only for a request. So a connection that has neither failed nor got a request shows one.
 */
export function trackHandshakes({ hosts }: Traffic, before: Handshakes | undefined, nowMs: number): Handshakes {
  return new Map([...hosts].map(([key, host]) => [key, trackHost(host, before?.get(key), nowMs)]));
}

function trackHost(host: Host, before: HostHandshakes | undefined, nowMs: number): HostHandshakes {
  const limit = (count: number): number => Math.max(0, Math.min(count, host.cx_active));
  // A host that was removed and added again counts from zero.
  if (before === undefined || host.rq_total < before.host.rq_total)
    return { host, count: limit(host.cx_total - host.cx_connect_fail - host.rq_total), sinceMs: nowMs };
  const added = (name: HostStatistic): number => host[name] - before.host[name];
  const sinceMs = added('cx_total') > 0 ? nowMs : before.sinceMs;
  // A failed connection may be one that was not counted, and must not cancel out the next attempt.
  const count = Math.max(0, before.count - added('cx_connect_fail')) + added('cx_total') - added('rq_total');
  return { host, count: nowMs - sinceMs < handshakeMs ? limit(count) : 0, sinceMs };
}

/** Adds one request for each handshake. */
export function withPendingRequests(traffic: Traffic, handshakes: Handshakes): Traffic {
  const pending = [...handshakes.values()].reduce((sum, { count }) => sum + count, 0);
  return { ...traffic, active: traffic.active + pending, total: traffic.total + pending };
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
  return textAt(runningProxyConfig(text), 'discoveryAddress');
}
