// Answers a query from the name table, or decides to forward it to a DNS server. The order of the decisions is that of
// Istio's agent (pkg/dns/client/dns.go).
import type { Prng } from '../../std/prng.ts';
import { type LookupTable, lookUp } from './lookup-table.ts';
import { type Query, responseCode } from './message.ts';
import { type ReplyRecord, writeReply } from './reply.ts';

export type Decision = { readonly kind: 'reply'; readonly bytes: Uint8Array } | { readonly kind: 'forward' };

export interface AnswerContext {
  readonly table: LookupTable | undefined;
  /**
   * Before the first name table: `refuse` in a pod, where clients can retry; `forward` on a VM, where this is the only
   * resolver.
   */
  readonly beforeTable: 'refuse' | 'forward';
  readonly prng: Prng;
}

/** The size of the smallest record: an IPv4 address with a compressed name. */
const leastRecordBytes = 16;

/** `maxBytes` is the longest reply that the client accepts. */
export function answerQuery({ table, beforeTable, prng }: AnswerContext, query: Query, maxBytes: number): Decision {
  const { question } = query;
  if (question === undefined) return { kind: 'reply', bytes: emptyReply(query, responseCode.refused) };
  if (table === undefined)
    return beforeTable === 'forward' ? { kind: 'forward' } : { kind: 'reply', bytes: serverFailure(query) };
  const known = lookUp(table, question.name, question.type);
  if (known === undefined) return { kind: 'forward' };
  const records = shuffled(known, prng, Math.ceil(maxBytes / leastRecordBytes));
  const code = responseCode.success;
  return { kind: 'reply', bytes: writeReply({ query, code, authoritative: true, records, maxBytes }) };
}

/** The reply to a query that no server has answered. */
export function serverFailure(query: Query): Uint8Array {
  return emptyReply(query, responseCode.serverFailure);
}

function emptyReply(query: Query, code: number): Uint8Array {
  return writeReply({ query, code, authoritative: false, records: [], maxBytes: Number.POSITIVE_INFINITY });
}

/**
 * Changes the order of the addresses, because most clients use the first one; this spreads the load of a headless
 * service. CNAMEs stay first.
 */
function shuffled(records: readonly ReplyRecord[], prng: Prng, count: number): readonly ReplyRecord[] {
  const aliases = records[0]?.kind === 'alias' ? 1 : 0;
  return records.slice(0, aliases).concat(shuffle(records.slice(aliases), prng, count));
}

/** At most `count` of the items, in random order. */
export function shuffle<T>(items: readonly T[], prng: Prng, count = items.length): readonly T[] {
  const rest = items.slice();
  const chosen: T[] = [];
  while (chosen.length < count && rest.length > 0) {
    const at = Math.floor(prng.next() * rest.length);
    chosen.push(rest[at] as T);
    rest[at] = rest[rest.length - 1] as T;
    rest.pop();
  }
  return chosen;
}
