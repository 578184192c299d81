// Observes what the closed proxies of a pod still do for their clients.
import {
  type Buffers,
  buffersDuringRequest,
  buffersQuery,
  type Collectors,
  connectionsQuery,
  type Handshakes,
  listenersQuery,
  type ProxyFacts,
  readBuffers,
  readClientRequests,
  readCollectors,
  readConnections,
  readTraffic,
  trackHandshakes,
  trackUnlisted,
  trafficQuery,
  type Unlisted,
  withoutCollectors,
  withPendingRequests,
} from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';

/** Reads a path on the admin port of a container's Envoy. Returns what it has not passed to `onLines`. @throws TransientError */
type Get = (container: string, path: string, onLines?: (lines: string) => void) => Promise<string>;

/** A request that lasts this long may be a stream of Envoy itself. */
const streamMs = 3000;
const noCollectors: Collectors = { clusters: new Set() };

/** In a large mesh, the list of a proxy's traffic keeps Envoy and the API server busy. If a request takes longer than this, the next one waits twice as long as it took. */
const slowMs = 1000;

/** A proxy whose traffic is not known may have connections, so it gets all the time that these would get. */
const unknownTraffic = { active: 1, quietMs: 0, isUnread: true };

type TrafficFacts = Pick<ProxyFacts, 'active' | 'quietMs' | 'isSending' | 'isUnread'>;

export class TrafficWatch {
  readonly #get: Get;
  readonly #nowMs: () => number;
  /** The requests of closed proxies, and since when their number is the same. */
  readonly #requests = new Map<string, { readonly total: number; readonly sinceMs: number }>();
  /** When each closed proxy last had an active request. */
  readonly #busyMs = new Map<string, number>();
  /** The buffers of closed proxies, since their last request has ended. */
  readonly #buffers = new Map<string, Buffers>();
  /** The upstream connections of closed proxies that are not established yet. */
  readonly #handshakes = new Map<string, Handshakes>();
  /** When the traffic of closed proxies may be read again. */
  readonly #againMs = new Map<string, number>();
  readonly #unlisted = new Map<string, Unlisted>();
  readonly #collectors = new Map<string, Collectors>();

  constructor(get: Get, nowMs: () => number) {
    this.#get = get;
    this.#nowMs = nowMs;
  }

  /**
   * @param mayGuess if Envoy does not answer, assume that it has connections, instead of throwing
   * @param lingerMs a proxy with connections counts as sending for this time after its last request
   * @param isCounting whether the proxy counts the requests of all its clients
   */
  async read(name: string, mayGuess: boolean, lingerMs = 0, isCounting = false): Promise<TrafficFacts> {
    const beganMs = this.#nowMs();
    if (beganMs < (this.#againMs.get(name) ?? 0)) return unknownTraffic;
    try {
      const facts = await this.#readTraffic(name, isCounting);
      return this.#isLingering(name, facts, lingerMs) ? { ...facts, isSending: true } : facts;
    } catch (error) {
      if (error instanceof TransientError && mayGuess) return unknownTraffic;
      throw error;
    } finally {
      const tookMs = this.#nowMs() - beganMs;
      if (mayGuess && tookMs > slowMs) this.#againMs.set(name, beganMs + 3 * tookMs);
    }
  }

  async #readTraffic(name: string, isCounting: boolean): Promise<TrafficFacts> {
    const all = await this.#sum(name, trafficQuery, readTraffic);
    const traffic = withoutCollectors(all, this.#collectors.get(name) ?? noCollectors);
    const handshakes = trackHandshakes(traffic, this.#handshakes.get(name), this.#nowMs());
    this.#handshakes.set(name, handshakes);
    this.#unlisted.set(name, trackUnlisted(traffic, this.#unlisted.get(name)));
    const { active: listed, total } = withPendingRequests(traffic, handshakes);
    const upstream = listed > 0 ? listed : await this.#sum(name, connectionsQuery, readConnections);
    const work = upstream > 0 ? { active: upstream } : await this.#readClients(name, total, isCounting);
    const nowMs = this.#nowMs();
    const before = this.#requests.get(name);
    const { sinceMs } = before?.total === total ? before : { sinceMs: nowMs };
    this.#requests.set(name, { total, sinceMs });
    const quietMs = nowMs - sinceMs;
    if (work.active > 0) this.#buffers.set(name, buffersDuringRequest(quietMs));
    if (listed > 0 && quietMs >= streamMs) await this.#findCollectors(name);
    return { ...work, quietMs };
  }

  #isLingering(name: string, { active, quietMs }: TrafficFacts, lingerMs: number): boolean {
    const nowMs = this.#nowMs();
    if (active > 0) this.#busyMs.set(name, nowMs);
    const idleMs = Math.min(quietMs, nowMs - (this.#busyMs.get(name) ?? Number.NEGATIVE_INFINITY));
    return idleMs < lingerMs && this.#buffers.get(name)?.isDisconnected !== true;
  }

  /** The answer is long, so it is requested once, also if that fails. */
  async #findCollectors(name: string): Promise<void> {
    if (this.#collectors.has(name)) return;
    this.#collectors.set(name, noCollectors);
    this.#collectors.set(name, await this.#sum(name, listenersQuery, readCollectors));
  }

  /** What a proxy without upstream requests still does for its clients. */
  async #readClients(name: string, requests: number, isCounting: boolean): Promise<Omit<TrafficFacts, 'quietMs'>> {
    const text = await this.#get(name, buffersQuery);
    const buffers = readBuffers(text, requests, this.#buffers.get(name));
    this.#buffers.set(name, buffers);
    // Envoy reports this statistic only after the first HTTP request. Until then, an unlisted request can be a TCP connection.
    const unlisted = isCounting && text.includes('downstream_rq_active') ? 0 : this.#unlisted.get(name)?.count;
    return { active: readClientRequests(text, unlisted), isSending: buffers.isSending };
  }

  /** Adds up a long answer while it arrives. */
  async #sum<T>(name: string, query: string, add: (lines: string, before?: T) => T): Promise<T> {
    let sum: T | undefined;
    const rest = await this.#get(name, query, (lines) => {
      sum = add(lines, sum);
    });
    return add(rest, sum);
  }
}
