// Looks up names in istiod's name table (NDS).
//
// A Kubernetes service has the same short names as in its cluster; a host of another registry has only its full name.
// Both are also found with the pod's first search domain appended, because resolvers try that first. The reply is then
// a CNAME together with the address, which ends the resolver's search. These longer names are computed for each query,
// because storing them would double the table.

import { ipAddressBytes } from '../../std/ip-address.ts';
import { compareCodePoints } from '../../std/order.ts';
import { recordType } from './message.ts';
import { isName, lowerName } from './name.ts';
import type { ReplyRecord } from './reply.ts';

export interface HostEntry {
  readonly addresses: readonly string[];
  readonly registry: string;
  /** Only for services of Kubernetes, like `namespace`. */
  readonly shortName: string;
  readonly namespace: string;
  readonly altHosts: readonly string[];
}

export type NameTable = ReadonlyMap<string, HostEntry>;

/** Which short names a pod can use. */
export interface PodDomains {
  readonly namespace: string;
  /** For example `svc.cluster.local`. */
  readonly serviceDomain: string;
  /** The first one. */
  readonly searchDomain: string | undefined;
}

interface Addresses {
  readonly v4: readonly Uint8Array[];
  readonly v6: readonly Uint8Array[];
}

export interface PreparedHost extends Addresses {
  readonly host: string;
  /** In lower case. Invalid names are left out, and so are all names of a host without addresses. */
  readonly fullName: string | undefined;
  readonly shortNames: readonly string[];
}

export interface LookupTable {
  /** By fully qualified name in lower case. */
  readonly hosts: ReadonlyMap<string, Addresses>;
  /** For example `.ns.svc.cluster.local.`; undefined without a search domain. */
  readonly searchSuffix: string | undefined;
}

/** Low, so that clients soon use a host's new address. */
const ttlSeconds = 30;

/** `proxyDomain` may start with the namespace, which is not part of the domain of services. */
export function podDomains(namespace: string, proxyDomain: string, search: readonly string[]): PodDomains {
  const [first, ...rest] = proxyDomain.split('.');
  return { namespace, serviceDomain: first === namespace ? rest.join('.') : proxyDomain, searchDomain: search[0] };
}

/** Parses a host's addresses and lists its names. A later table can reuse the result. */
export function prepareHost(host: string, entry: HostEntry, place: PodDomains): PreparedHost {
  const addresses = split(entry.addresses);
  const names = addresses.v4.length + addresses.v6.length === 0 ? [] : namesOf(host, entry, place).map(lowerName);
  const [fullName, ...shortNames] = names.map((name) => (isName(name) ? name : undefined));
  return { ...addresses, host, fullName, shortNames: shortNames.filter((name) => name !== undefined) };
}

/**
 * If two hosts have the same name, a full name takes precedence over a short one, and then the first host in code point
 * order.
 */
export function lookupTable(prepared: Iterable<PreparedHost>, place: PodDomains): LookupTable {
  const hosts = new Map<string, PreparedHost>();
  const add = (name: string, to: PreparedHost): void => {
    const other = hosts.get(name);
    if (other === undefined || takesPrecedence(name, to, other)) hosts.set(name, to);
  };
  for (const each of prepared) {
    if (each.fullName !== undefined) add(each.fullName, each);
    for (const name of each.shortNames) add(name, each);
  }
  const search = place.searchDomain?.replace(/\.$/, '') ?? '';
  return { hosts, searchSuffix: search === '' ? undefined : `.${lowerName(search)}.` };
}

function takesPrecedence(name: string, one: PreparedHost, other: PreparedHost): boolean {
  const isFull = one.fullName === name;
  return isFull === (other.fullName === name) ? compareCodePoints(one.host, other.host) < 0 : isFull;
}

/** All names of a host, the full name first. A Kubernetes service whose name ends in a dot is ignored. */
export function namesOf(host: string, named: HostEntry, place: PodDomains): readonly string[] {
  if (named.registry !== 'Kubernetes') return [host.endsWith('.') ? host : `${host}.`];
  if (host.endsWith('.')) return [];
  const { namespace, serviceDomain } = place;
  // Another cluster's service: its short names could be those of a service of this cluster.
  if (serviceDomain === '' || !host.endsWith(serviceDomain)) return [`${host}.`];
  const short = `${named.shortName}.${named.namespace}.`;
  return [
    `${host}.`,
    short,
    ...(namespace === named.namespace ? [`${named.shortName}.`] : []),
    `${short}${serviceDomain.split('.')[0]}.`,
    ...named.altHosts.map((name) => `${name}.`),
  ];
}

function split(addresses: readonly string[]): Addresses {
  const bytes = addresses.flatMap((address) => ipAddressBytes(address) ?? []);
  return { v4: bytes.filter(({ length }) => length === 4), v6: bytes.filter(({ length }) => length === 16) };
}

/**
 * The records for a query; undefined if the table does not have the name or does not support the record type. An empty
 * list means that the host has no address of this family. That must not become NXDOMAIN, because resolvers that query
 * both families at once would give up.
 */
export function lookUp(table: LookupTable, queriedName: string, type: number): readonly ReplyRecord[] | undefined {
  const name = lowerName(queriedName);
  const found = findHost(table, name) ?? findWildcard(table, name);
  if (found === undefined || (type !== recordType.a && type !== recordType.aaaa)) return undefined;
  const addresses = type === recordType.a ? found.to.v4 : found.to.v6;
  if (addresses.length === 0) return [];
  const { alias } = found;
  const owner = alias ?? name;
  return [
    ...(alias === undefined ? [] : [{ kind: 'alias', owner: name, ttlSeconds, target: alias } as const]),
    ...addresses.map((bytes) => ({ kind: 'address', owner, ttlSeconds, bytes }) as const),
  ];
}

interface Found {
  readonly to: Addresses;
  /** The name without the search domain; undefined if the queried name itself was found. */
  readonly alias: string | undefined;
}

function findHost({ hosts, searchSuffix }: LookupTable, name: string): Found | undefined {
  const exact = hosts.get(name);
  if (exact !== undefined) return { to: exact, alias: undefined };
  if (searchSuffix === undefined || !name.endsWith(searchSuffix)) return undefined;
  const alias = name.slice(0, 1 - searchSuffix.length);
  const to = alias.endsWith(searchSuffix.slice(1)) ? undefined : hosts.get(alias);
  return to === undefined ? undefined : { to, alias };
}

/** For `a.b.c.` tries `*.b.c.`, then `*.c.`. */
function findWildcard(table: LookupTable, name: string): Found | undefined {
  for (let dot = nextDot(name, 0); dot !== -1 && dot < name.length - 1; dot = nextDot(name, dot + 1)) {
    const found = findHost(table, `*${name.slice(dot)}`);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** The position of the next dot that is not escaped. */
function nextDot(name: string, from: number): number {
  for (let at = from; at < name.length; at++) {
    if (name[at] === '\\') at++;
    else if (name[at] === '.') return at;
  }
  return -1;
}
