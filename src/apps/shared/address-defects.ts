// With DNS capture, a pod's own agent answers queries also after a move. Its addresses for ServiceEntries are those of the old istiod.
import { namesOf, type Proxies, type Query, type ReadAdmin, wildcardPorts, without } from './read-admin.ts';

/** istiod allocates from 240.240.0.0/16 and 2001:2::/48. Only ports that are not HTTP have a listener for each address. */
const allocated: Query = ['/listeners', /^.{1,256}?::((?:240\.240\.[\d.]{3,7}|\[2001:2:[\da-f:]{1,32}\]):\d{1,5})$/gm];
const controlPlane: Query = ['/server_info', /"discoveryAddress": "(.{1,256}?)"/g];

/** @param own the proxy that the injector added. `proxies.old` can be the bridge of an earlier move */
export async function findAddressDefect(proxies: Proxies, own: ReadAdmin): Promise<string | undefined> {
  const port = await findLostPort(proxies);
  if (port === undefined) return undefined;
  // A proxy of the agent's own istiod has the same addresses as the agent.
  const ofAgent = await namesOf(own, controlPlane);
  if (ofAgent.size > 0 && (await without(ofAgent, proxies.fresh, controlPlane)).size === 0) return undefined;
  return describe(port, 'pod');
}

/** On a machine both agents answer queries while both proxies run, and applications cache the answers. */
export async function findMachineAddressDefect(proxies: Proxies): Promise<string | undefined> {
  const port = await findLostPort(proxies);
  return port && `${describe(port, 'machine')}. If you have switched DNS capture on, restart the machine`;
}

function describe(port: string, host: 'pod' | 'machine'): string {
  return `the new proxy expects another address than the ${host}'s DNS has for a ServiceEntry with the port ${port}; set the same PILOT_ENABLE_IP_AUTOALLOCATE in both istiods, or replace the ${host}`;
}

async function findLostPort({ old, fresh }: Proxies): Promise<string | undefined> {
  const [before, after] = await Promise.all([listenersOf(old), listenersOf(fresh)]);
  const dropped = portsOf(before.addresses.difference(after.addresses)).union(
    before.wildcards.difference(after.wildcards),
  );
  // A dropped listener counts only if its port has a new address. Otherwise a wildcard has replaced it, or its ServiceEntry was deleted.
  const [port] = portsOf(after.addresses.difference(before.addresses)).intersection(dropped);
  return port;
}

/** A ServiceEntry without an allocated address has a listener for all addresses. */
async function listenersOf(read: ReadAdmin) {
  return { addresses: await namesOf(read, allocated), wildcards: await namesOf(read, wildcardPorts) };
}

function portsOf(addresses: ReadonlySet<string>): ReadonlySet<string> {
  return new Set([...addresses].map((address) => address.slice(address.lastIndexOf(':') + 1)));
}
