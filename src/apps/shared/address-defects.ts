// With DNS capture, a pod's own agent answers queries also after a move. Its addresses for ServiceEntries are those of the old istiod.
import { escapeControls } from '../../core/std/escape-controls.ts';
import { namesOf, onlyNames, type Proxies, type Query, type ReadAdmin, wildcardPorts, without } from './read-admin.ts';

/** istiod allocates from 240.240.0.0/16 and 2001:2::/48. Only ports that are not HTTP have a listener for each address. */
const allocated: Query = ['/listeners', /^.{1,256}?::((?:240\.240\.[\d.]{3,7}|\[2001:2:[\da-f:]{1,32}\]):\d{1,5})$/gm];
const controlPlane: Query = ['/server_info', /"discoveryAddress": "(.{1,256}?)"/g];

/**
 * The pod's DNS keeps the old addresses. Each ServiceEntry counts, because Envoy's statistics do not show which ones are in use:
 * the counters of connections start again when a DestinationRule or an endpoint changes.
 * @param own the proxy that the injector added. `proxies.old` can be the bridge of an earlier move
 */
export async function findAddressDefect(proxies: Proxies, own: ReadAdmin): Promise<string | undefined> {
  const address = await findChangedAddress(proxies);
  if (address === undefined) return undefined;
  // A proxy of the agent's own istiod has the same addresses as the agent.
  const ofAgent = await namesOf(own, controlPlane);
  if (ofAgent.size > 0 && (await without(ofAgent, proxies.fresh, controlPlane)).size === 0) return undefined;
  return await describe(proxies.fresh, address, 'pod');
}

/** On a machine both agents answer queries while both proxies run, and applications cache the answers. */
export async function findMachineAddressDefect(proxies: Proxies): Promise<string | undefined> {
  const address = await findChangedAddress(proxies);
  if (address === undefined) return undefined;
  return `${await describe(proxies.fresh, address, 'machine')}. If you have switched DNS capture on, restart the machine`;
}

async function describe(fresh: ReadAdmin, address: string, owner: 'pod' | 'machine'): Promise<string> {
  const listener = address.replace(/^\[?(.*?)\]?:(\d+)$/, '$1_$2');
  const path = `/config_dump?resource=dynamic_listeners${onlyNames([listener])}`;
  const [host] = await namesOf(fresh, [path, /"outbound\|\d{1,5}\|[^|"\n]{0,63}\|([^"\n]{1,256})"/g]);
  // A VirtualService can route the address to another host.
  const route = host === undefined ? '' : `, which leads to ${escapeControls(host)}`;
  return `the new proxy expects another address than the ${owner}'s DNS has for a ServiceEntry: ${address}${route}; give it the same address in both revisions, set the same PILOT_ENABLE_IP_AUTOALLOCATE in both istiods, or replace the ${owner}`;
}

/** A new address on a port that has lost a listener. Without a new address, a wildcard has replaced the listener, or its ServiceEntry was deleted. */
async function findChangedAddress({ old, fresh }: Proxies): Promise<string | undefined> {
  const [before, after] = await Promise.all([listenersOf(old), listenersOf(fresh)]);
  const dropped = portsOf(before.addresses.difference(after.addresses)).union(
    before.wildcards.difference(after.wildcards),
  );
  return [...after.addresses.difference(before.addresses)].find((each) => dropped.has(portOf(each)));
}

/** A ServiceEntry without an allocated address has a listener for all addresses. */
async function listenersOf(read: ReadAdmin) {
  return { addresses: await namesOf(read, allocated), wildcards: await namesOf(read, wildcardPorts) };
}

const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1);

const portsOf = (addresses: ReadonlySet<string>): ReadonlySet<string> => new Set([...addresses].map(portOf));
