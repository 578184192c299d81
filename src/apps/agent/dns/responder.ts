// Answers single DNS messages: looks names up in the mesh's table, forwards other queries, and counts them. It opens no
// sockets.
import {
  answerQuery,
  type LookupTable,
  lookupTable,
  nameTableJson,
  type PodDomains,
  type PreparedHosts,
  readHosts,
  readNameTable,
  readQuery,
} from '../../../core/sidecar/dns/index.ts';
import type { Transport } from '../../../ports/messages.ts';
import { type ForwardedQuery, type Forwarding, forward } from './forward.ts';

/** Values of the DNS metrics. */
export interface DnsCounts {
  readonly requests: number;
  readonly forwarded: number;
  readonly failures: number;
  /** The number of forwarded queries that took at most `maxSeconds`. The last entry counts all queries. */
  readonly buckets: readonly (readonly [maxSeconds: number, count: number])[];
  /** The sum of all forwarded queries. */
  readonly durationSeconds: number;
}

/** The buckets of Istio's agent. */
const maxSeconds = [0.001, 0.005, 0.01, 0.1, 1, 5, Number.POSITIVE_INFINITY] as const;

export interface Responder extends NameTableHolder {
  /** Returns the response; undefined if the message must not be answered. */
  readonly respond: (transport: Transport, bytes: Uint8Array) => Promise<Uint8Array | undefined>;
  readonly counts: () => DnsCounts;
}

interface NameTableHolder {
  /** Replaces the table with an encoded NameTable. Returns an error message if it cannot be decoded. */
  readonly setTable: (bytes: Uint8Array) => string | undefined;
  /** Used by the readiness check. */
  readonly tableState: () => 'received' | 'missing';
  /** The body of `/debug/ndsz`; undefined before the first table. */
  readonly tableJson: () => string | undefined;
}

interface ResponderOptions {
  readonly place: PodDomains;
  readonly beforeTable: 'refuse' | 'forward';
  readonly forwarding: Forwarding;
  readonly nowMs: () => number;
}

/**
 * Concurrent forwarded queries. Further ones get a server failure, so that a flood does not use up all file
 * descriptors.
 */
const maxForwarded = 1000;
const maxTcpBytes = 0xffff;

export function responder({ place, beforeTable, forwarding, nowMs }: ResponderOptions): Responder {
  const { lookup, ...holder } = nameTableHolder(place);
  const { forwardOne, counts } = countedForwarding(forwarding, nowMs);
  let requests = 0;
  return {
    ...holder,
    respond: async (transport, bytes) => {
      const query = readQuery(bytes);
      if (query.kind !== 'query') return query.kind === 'refused' ? query.reply : undefined;
      requests++;
      const maxBytes = transport === 'udp' ? query.udpBytes : maxTcpBytes;
      const decision = answerQuery({ table: lookup(), beforeTable, prng: forwarding.prng }, query, maxBytes);
      return decision.kind === 'reply' ? decision.bytes : forwardOne({ query, bytes, transport, maxBytes });
    },
    counts: () => ({ requests, ...counts() }),
  };
}

function nameTableHolder(place: PodDomains): NameTableHolder & { readonly lookup: () => LookupTable | undefined } {
  let last: { readonly bytes: Uint8Array; readonly hosts: PreparedHosts; readonly table: LookupTable } | undefined;
  return {
    lookup: () => last?.table,
    setTable: (bytes) => {
      const hosts = readHosts(bytes, place, last?.hosts);
      if (hosts === undefined) return 'not a table of names';
      last = { bytes, hosts, table: lookupTable(hosts.values(), place) };
      return undefined;
    },
    tableState: () => (last === undefined ? 'missing' : 'received'),
    tableJson: () => last && nameTableJson(readNameTable(last.bytes) ?? new Map(), place),
  };
}

interface CountedForwarding {
  readonly forwardOne: (query: ForwardedQuery) => Promise<Uint8Array>;
  readonly counts: () => Omit<DnsCounts, 'requests'>;
}

function countedForwarding(forwarding: Forwarding, nowMs: () => number): CountedForwarding {
  let forwarded = 0;
  let failures = 0;
  let waiting = 0;
  let durationSeconds = 0;
  const buckets = new Map<number, number>(maxSeconds.map((seconds) => [seconds, 0]));
  const forwardOne = async (query: ForwardedQuery): Promise<Uint8Array> => {
    const servers = waiting < maxForwarded ? forwarding.servers : [];
    forwarded++;
    waiting++;
    const startedMs = nowMs();
    const { bytes, failed } = await forward({ ...forwarding, servers }, query);
    waiting--;
    if (failed) failures++;
    const seconds = (nowMs() - startedMs) / 1000;
    durationSeconds += seconds;
    for (const [most, count] of buckets) if (seconds <= most) buckets.set(most, count + 1);
    return bytes;
  };
  return { forwardOne, counts: () => ({ forwarded, failures, buckets: [...buckets], durationSeconds }) };
}
