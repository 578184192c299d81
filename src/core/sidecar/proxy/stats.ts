// Reads Envoy's counters (`name: value` lines of /stats) and sums up the active connections or requests. Connections to
// the agent's own listeners do not count: probes and scrapes continue until the end, so the sum would never reach zero.
import type { PollUnit } from './policy.ts';

/** The result of one poll. */
export type Reading =
  | { readonly kind: 'active'; readonly count: number; readonly skipped: readonly string[] }
  /** The answer was empty: the counter was never used, or Envoy does not emit it. */
  | { readonly kind: 'absent' }
  /** A time-out, a refused connection, or a status other than 200. `isBusy`: Envoy's main thread worked during a time-out. */
  | { readonly kind: 'failed'; readonly problem: string; readonly isBusy?: boolean };

export interface OwnListeners {
  /** Ports of the agent's bootstrap on wildcard and loopback addresses: 15021, 15090, secure metrics. */
  readonly ports: readonly number[];
  /** `name`: compare with names such as `0.0.0.0_15021`, as Istio's agent does. */
  readonly by: 'address' | 'name';
}

interface Stats {
  readonly values: ReadonlyMap<string, number>;
  /** Lines that are not `name: integer`. */
  readonly skipped: readonly string[];
}

/** Parses an answer of /stats. */
export function parseStats(body: string): Stats {
  const values = new Map<string, number>();
  const skipped: string[] = [];
  for (const line of body.split('\n')) {
    if (line.trim() === '') continue;
    const at = line.lastIndexOf(': ');
    const value = at === -1 ? '' : line.slice(at + 2).trim();
    if (at > 0 && /^\d+$/.test(value)) values.set(line.slice(0, at), Number(value));
    else skipped.push(line);
  }
  return { values, skipped };
}

/** A request ends when its response is in Envoy's buffers: that of the connection, or with HTTP/2 that of its stream. */
const [bufferedBytes, pendingBytes] = ['downstream_cx_tx_bytes_buffered', 'http2.pending_send_bytes'];

/** The ends of the names of the counters that show a request until Envoy has sent its response. */
export const requestSuffixes = ['downstream_rq_active', bufferedBytes, pendingBytes] as const;

/** A regular expression for them. `^` leaves out the counters of clusters, which are about requests to other pods. */
export const requestCounters = `downstream_rq_active|${bufferedBytes}|^${pendingBytes}`;

/** A tunnel of HBONE is a request for Envoy, but it carries a connection. */
const tunnelsName = 'http.connect_terminate.downstream_rq_active';

/** Only these can be idle for `inbound-requests`. An HTTP/2 client can lose what it has not read yet when its connection closes. */
const inboundHttp1 = /^http\.inbound.*\.downstream_cx_http1_active$/i;

/** The path on Envoy's admin port whose answer `countActive` reads. */
export function countQuery(unit: PollUnit): string {
  const counters =
    unit === 'connections' ? 'downstream_cx_active' : `(downstream_cx_(http1_)?active|${requestCounters})`;
  return `/stats?usedonly&filter=${encodeURIComponent(`${counters}$`)}`;
}

/**
 * The number of active connections or requests. `connections`: the sum over all listeners, inbound and outbound, except the agent's own.
 * `requests`: HTTP requests, plus the connections that are not HTTP, because Envoy counts nothing smaller for them.
 * Responses that are still being sent count as at least one.
 */
export function countActive(body: string, unit: PollUnit, own: OwnListeners, emitsAllCounters = false): Reading {
  if (body.trim() === '') return { kind: 'absent' };
  const { values, skipped } = parseStats(body);
  const connections = sum(values, (name) => isTrafficListener(name, own));
  if (unit === 'connections') return { kind: 'active', count: connections, skipped };
  const tunnels = values.get(tunnelsName) ?? 0;
  const requests = sum(values, (name) => isTrafficHttp(name, 'downstream_rq_active')) - tunnels;
  // A custom bootstrap may emit only the connections. With any bootstrap, a counter is missing until its first use.
  const hasRequests = (name: string): boolean => values.has(name.replace(/cx_(http1_)?active$/, 'rq_active'));
  const mayIdle = (name: string): boolean =>
    unit === 'requests'
      ? isTrafficHttp(name, 'downstream_cx_active') && (emitsAllCounters || hasRequests(name))
      : inboundHttp1.test(name) && hasRequests(name);
  const others = connections + tunnels - sum(values, mayIdle);
  const unsent = sum(values, (name) => name === pendingBytes || isTrafficHttp(name, bufferedBytes));
  return { kind: 'active', count: Math.max(requests, Math.min(1, unsent)) + Math.max(0, others), skipped };
}

/** The ports of the listeners that `countActive` counts. */
export function trafficPorts(body: string, own: OwnListeners): readonly number[] {
  const names = [...parseStats(body).values.keys()].filter((name) => isTrafficListener(name, own));
  return names.map((name) => Number.parseInt(name.slice(0, -listenerSuffix.length).split('_').at(-1) ?? '', 10));
}

function sum(values: ReadonlyMap<string, number>, counts: (name: string) => boolean): number {
  let total = 0;
  for (const [name, value] of values) if (counts(name)) total += value;
  return total;
}

const listenerPrefix = 'listener.';
const listenerSuffix = '.downstream_cx_active';

function isTrafficListener(name: string, own: OwnListeners): boolean {
  if (!name.startsWith(listenerPrefix) || !name.endsWith(listenerSuffix)) return false;
  const listener = name.slice(listenerPrefix.length, -listenerSuffix.length);
  if (listener.startsWith('envoy_internal_') || listener === 'admin' || listener === 'admin.main_thread') return false;
  if (own.by === 'name')
    return !listener.includes('worker_') && !own.ports.some((port) => listener === `0.0.0.0_${port}`);
  return !/\.worker_\d+$/.test(listener) && !isOwnAddress(listener, own.ports);
}

/** Envoy writes `_` for `:` and IPv6 addresses in brackets: `0.0.0.0_15021`, `[__]_15021`, `[__1]_15090`. */
function isOwnAddress(listener: string, ports: readonly number[]): boolean {
  const match = /^(?:(\d+\.\d+\.\d+\.\d+)|\[([0-9A-Fa-f_.]+)\])_(\d+)$/.exec(listener);
  if (match === null || !ports.includes(Number(match[3]))) return false;
  const [, v4, v6] = match;
  if (v4 !== undefined) return v4 === '0.0.0.0' || v4.startsWith('127.');
  return v6 === '__' || v6 === '__1';
}

/** Stat prefixes of the agent's HTTP listeners in the bootstrap, and of Envoy's admin listener. */
const ownHttp: ReadonlySet<string> = new Set(['admin', 'agent', 'stats', 'secure_stats', 'secure_merged_stats']);

function isTrafficHttp(name: string, counter: string): boolean {
  if (!name.startsWith('http.') || !name.endsWith(`.${counter}`)) return false;
  return !ownHttp.has(name.slice('http.'.length, -(counter.length + 1)));
}
