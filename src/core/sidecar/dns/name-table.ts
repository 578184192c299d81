// Decodes istiod's name table (istio.networking.nds.v1.NameTable, Istio's pkg/dns/proto/nds.proto) and writes it as
// JSON for debugging.
import { readMessage } from '../../formats/wire/index.ts';
import { ipAddressBytes } from '../../std/ip-address.ts';
import { decodeLatin1 } from '../../std/utf8.ts';
import {
  type HostEntry,
  type NameTable,
  namesOf,
  type PodDomains,
  type PreparedHost,
  prepareHost,
} from './lookup-table.ts';

/** Undefined if the bytes are not a valid message. */
export function readNameTable(bytes: Uint8Array): NameTable | undefined {
  const entries = readMessage(bytes)?.all(1).map(readEntry);
  return entries?.every((entry) => entry !== undefined) === true ? new Map(entries) : undefined;
}

function readEntry(bytes: Uint8Array): readonly [host: string, entry: HostEntry] | undefined {
  const pair = readMessage(bytes);
  const info = pair?.message(2);
  if (pair === undefined || info === undefined) return undefined;
  const [registry = '', shortName = '', namespace = ''] = [2, 3, 4].map(info.text);
  return [pair.text(1), { addresses: info.texts(1), registry, shortName, namespace, altHosts: info.texts(5) }];
}

/** A table's hosts, by the bytes of their entries. */
export type PreparedHosts = ReadonlyMap<string, PreparedHost>;

/**
 * istiod sends the whole table at each change, and the agent answers nothing else while it reads one. So only the entries
 * that `last` does not have are decoded. Undefined if the bytes are not a valid message.
 */
export function readHosts(bytes: Uint8Array, place: PodDomains, last?: PreparedHosts): PreparedHosts | undefined {
  const entries = readMessage(bytes)?.all(1);
  if (entries === undefined) return undefined;
  const hosts = new Map<string, PreparedHost>();
  const prepare = (entry: Uint8Array): PreparedHost | undefined => {
    const read = readEntry(entry);
    return read && prepareHost(...read, place);
  };
  for (const entry of entries) {
    const key = decodeLatin1(entry);
    const host = last?.get(key) ?? prepare(entry);
    if (host === undefined) return undefined;
    hosts.set(key, host);
  }
  return hosts;
}

/** The table as `/debug/ndsz` of Istio's agent shows it: every short name has its own entry. */
export function nameTableJson(table: NameTable, place: PodDomains): string {
  const entries = [...table];
  const shown = new Map(entries.map(([host, named]) => [host, jsonOf(named)] as const));
  for (const [host, named] of entries) {
    const ips = v4First(named.addresses);
    if (ips.length === 0) continue;
    for (const name of namesOf(host, named, place))
      if (!shown.has(name)) shown.set(name, { ips, registry: 'Kubernetes' });
  }
  return JSON.stringify({ table: Object.fromEntries(shown) });
}

function jsonOf({ addresses, registry, shortName, namespace, altHosts }: HostEntry): object {
  return {
    ...(addresses.length === 0 ? {} : { ips: addresses }),
    ...(registry === '' ? {} : { registry }),
    ...(shortName === '' ? {} : { shortname: shortName }),
    ...(namespace === '' ? {} : { namespace }),
    ...(altHosts.length === 0 ? {} : { altHosts: altHosts }),
  };
}

function v4First(addresses: readonly string[]): readonly string[] {
  const lengthOf = (address: string): number | undefined => ipAddressBytes(address)?.length;
  return [...addresses.filter((each) => lengthOf(each) === 4), ...addresses.filter((each) => lengthOf(each) === 16)];
}
