// Whether a closed proxy still sends responses from its buffers, which can hold many megabytes for a slow client.
//
// Istio's default statistics do not count such responses. Envoy's number of connections includes idle ones, which a drain does not close.
// But Envoy's memory shrinks while it sends, grows while a filter collects an upload, and stays the same while its connections are idle.
import type { Problem } from '../../std/errors.ts';
import { hasFairwayAgent } from '../../workload/index.ts';
import { countsClientRequests, requestMatcher } from '../bootstrap/index.ts';
import { countActive, parseStats, requestCounters } from '../proxy/index.ts';
import { type Container, type Pod, proxyName, proxyOf } from './pod.ts';
import { usualPolicy } from './policy.ts';
import { configOf, variableOf } from './variables.ts';

export const buffersQuery = `/stats?usedonly&filter=${encodeURIComponent(
  `^server.(uptime|memory_allocated|total_connections)$|(${requestCounters})$`,
)}`;

export interface Buffers {
  readonly isSending: boolean;
  /** Whether an update since the last request has shown that no client is connected. */
  readonly isDisconnected?: boolean;
  /** Envoy updates the statistics of `server` together, by default every five seconds. A new uptime shows an update. */
  readonly uptime: number | undefined;
  /** The number of requests that had begun at that update. */
  readonly requests: number;
  /** The memory that later updates are compared with. */
  readonly bytes?: number;
  /** The most memory of an update so far. */
  readonly peakBytes?: number;
  /** How many more updates must show no change. */
  readonly updatesLeft: number;
}

/** An idle Envoy's memory varies by about 15 KB. */
const noiseBytes = 100_000;
/** Clients read in bursts, and the kernel still has the end of a response when Envoy's buffer is empty. */
const updatesAfterChange = 3;

/** The state while requests are active. The end of a long one is most likely to fill a buffer, so its client gets time for the next burst. */
export function buffersDuringRequest(quietMs: number): Buffers {
  const updatesLeft = quietMs >= usualPolicy.quietMs ? updatesAfterChange : 1;
  return { isSending: true, uptime: undefined, requests: 0, updatesLeft };
}

/**
 * Reads the answer to `buffersQuery`.
 * @param requests the number of requests that have begun
 * @param before the last result, or `buffersDuringRequest`
 */
export function readBuffers(text: string, requests: number, before = buffersDuringRequest(0)): Buffers {
  const { values } = parseStats(text);
  const uptime = values.get('server.uptime');
  // The first values can be older than the last request.
  if (before.uptime === undefined) return { ...before, isSending: uptime !== undefined, uptime, requests };
  if (uptime === before.uptime) return before;
  const bytes = values.get('server.memory_allocated') ?? 0;
  const memory = compareMemory(before, bytes, requests);
  const isDisconnected = values.get('server.total_connections') === 0;
  const isSending = memory.updatesLeft > 0 && !isDisconnected;
  return { ...memory, peakBytes: Math.max(bytes, before.peakBytes ?? 0), isSending, isDisconnected, uptime, requests };
}

/** Only a new request or a new peak can raise the level. Otherwise the memory for configuration, which rises and falls, could prolong the wait without end. */
function compareMemory(before: Buffers, bytes: number, requests: number): { bytes: number; updatesLeft: number } {
  if (before.bytes === undefined) return { bytes, updatesLeft: before.updatesLeft };
  const hasShrunk = bytes < before.bytes - noiseBytes;
  const hasBuffered = bytes > before.bytes + noiseBytes && requests !== before.requests;
  const isReceiving = bytes > (before.peakBytes ?? bytes) + noiseBytes;
  if (hasShrunk || hasBuffered || isReceiving) return { bytes, updatesLeft: updatesAfterChange };
  return { bytes: before.bytes, updatesLeft: before.updatesLeft - 1 };
}

/**
 * The clients' requests whose responses Envoy has not sent completely, from the answer to `buffersQuery`. Tunnels of HBONE do not count, because they can be idle.
 * @param unlisted requests to endpoints that Envoy no longer lists. While it has connections, the result is at least this number
 */
export function readClientRequests(text: string, unlisted = 0): number {
  const uncounted = /^server\.total_connections: 0$/m.test(text) ? 0 : unlisted;
  if (!text.includes('downstream_rq_active')) return uncounted;
  const reading = countActive(text.replace(/^http\.connect_terminate.*\n?/gm, ''), 'requests', {
    by: 'name',
    ports: [],
  });
  return Math.max(uncounted, reading.kind === 'active' ? reading.count : 0);
}

/** Whether the pod's own proxy, or its bridge of this name, has the statistics of requests and buffers for all listeners. */
export function countsRequests(pod: Pod, name = proxyName): boolean {
  // A bridge switches them on, unless the pod overrides that.
  if (name !== proxyName && pod.metadata.annotations?.['sidecar.istio.io/statsInclusionSuffixes'] === undefined)
    return true;
  const proxy = proxyOf(pod);
  const exitOnZero = hasCountingAgent(proxy) ? 'requests' : 'off';
  return countsClientRequests({ annotations: pod.metadata.annotations ?? {}, config: configOf(proxy), exitOnZero });
}

/** A warning if `readClientRequests` can miss a request or a response in this pod. */
export function uncountedRequests(pod: Pod, namespace: string): readonly Problem[] {
  if (countsRequests(pod)) return [];
  return [
    {
      code: 'requests-uncounted',
      severity: 'warning',
      path: namespace,
      message:
        "proxies do not count both their clients' requests and their buffers, so a move can cut a long request whose endpoint or configuration changes, or a very slow download or upload",
      hint: `add ${JSON.stringify(requestMatcher)} to meshConfig.defaultConfig.proxyStatsMatcher; it applies to new pods`,
    },
  ];
}

/** Injectors write FAIRWAY_EXIT_ON_ZERO for every image, but Istio's agent ignores it. */
function hasCountingAgent(proxy: Container | undefined): boolean {
  const isRequested = variableOf(proxy, 'FAIRWAY_EXIT_ON_ZERO') === 'requests';
  const actsAsIstio = variableOf(proxy, 'FAIRWAY_COMPAT') === 'istio';
  const isLeftOut = variableOf(proxy, 'FAIRWAY_WITHOUT')?.includes('exit-on-zero') === true;
  return isRequested && !actsAsIstio && !isLeftOut && hasFairwayAgent(proxy?.image ?? '');
}
