// With DNS capture, a pod's own agent answers queries also after a move. Its addresses for ServiceEntries are those of the old istiod.
import { escapeControls } from '../../core/std/escape-controls.ts';
import {
  called,
  has,
  namesAtOnce,
  namesOf,
  onlyNames,
  type Proxies,
  type Query,
  type ReadAdmin,
  scan,
  wildcardPorts,
  without,
} from './read-admin.ts';

/** istiod allocates from 240.240.0.0/16 and 2001:2::/48. Only ports that are not HTTP have a listener for each address. */
const allocated: Query = ['/listeners', /^.{1,256}?::((?:240\.240\.[\d.]{3,7}|\[2001:2:[\da-f:]{1,32}\]):\d{1,5})$/gm];
const controlPlane: Query = ['/server_info', /"discoveryAddress": "(.{1,256}?)"/g];

/**
 * The pod's DNS keeps the old addresses, so each ServiceEntry stops an upgrade. An address stops a rescue only if it leads to a host that the pod has called.
 * @param own the proxy that the injector added. `proxies.old` can be the bridge of an earlier move
 */
export async function findAddressDefect(proxies: Proxies, own: ReadAdmin): Promise<string | undefined> {
  const changed = await changedAddresses(proxies);
  if (changed.size === 0) return undefined;
  // A proxy of the agent's own istiod has the same addresses as the agent.
  const ofAgent = await namesOf(own, controlPlane);
  if (ofAgent.size > 0 && (await without(ofAgent, proxies.fresh, controlPlane)).size === 0) return undefined;
  const entry = await (proxies.isRescue === true ? findCalledEntry : findEntry)(proxies, changed);
  return entry && describe(entry, 'pod');
}

/** On a machine both agents answer queries while both proxies run, and applications cache the answers. */
export async function findMachineAddressDefect(proxies: Proxies): Promise<string | undefined> {
  const changed = await changedAddresses(proxies);
  const entry = changed.size === 0 ? undefined : await findCalledEntry(proxies, changed);
  return entry && `${describe(entry, 'machine')}. If you have switched DNS capture on, restart the machine`;
}

/** Ignores hosts that the old proxy has not called. Otherwise any team's mistake in a ServiceEntry would stop all proxies of the mesh. */
async function findCalledEntry(proxies: Proxies, addresses: ReadonlySet<string>): Promise<string | undefined> {
  // Each Envoy has connected to its agent, so no connection at all means that it has not answered.
  if (!(await has(proxies.old, [called[0], /(::cx_total::)/g]))) return await findEntry(proxies, addresses);
  const clusters = await namesOf(proxies.old, called);
  return await findRoute(proxies.fresh, addresses, (cluster) => clusters.has(cluster));
}

async function findEntry({ fresh }: Proxies, addresses: ReadonlySet<string>): Promise<string> {
  const [first = ''] = addresses;
  return (await findRoute(fresh, new Set([first]), () => true)) ?? first;
}

const listenerOrCluster = /"(outbound\|[^"\n]{1,256}|(?<="name": ")[\da-f.:]{7,45}_\d{1,5})"/g;

/** Describes the first address whose listener leads to a cluster that `counts`. A VirtualService can route it to another host. */
async function findRoute(read: ReadAdmin, addresses: ReadonlySet<string>, counts: (cluster: string) => boolean) {
  const names = new Map([...addresses].map((address) => [address.replace(/^\[?(.*?)\]?:(\d+)$/, '$1_$2'), address]));
  const listeners = [...names.keys()];
  let address: string | undefined;
  let found: string | undefined;
  for (let i = 0; i < listeners.length; i += namesAtOnce) {
    const path = `/config_dump?resource=dynamic_listeners${onlyNames(listeners.slice(i, i + namesAtOnce))}`;
    await scan(read, [path, listenerOrCluster], (name) => {
      address = names.get(name) ?? address;
      const [, port, , host] = name.split('|');
      if (host !== undefined && counts(name))
        found ??= `${address}, which leads to ${escapeControls(`${host}:${port}`)}`;
    });
    if (found !== undefined) break;
  }
  return found;
}

function describe(entry: string, host: 'pod' | 'machine'): string {
  return `the new proxy expects another address than the ${host}'s DNS has for a ServiceEntry: ${entry}; give it the same address in both revisions, set the same PILOT_ENABLE_IP_AUTOALLOCATE in both istiods, or replace the ${host}`;
}

/** The new addresses on ports that have lost a listener. Without a new address, a wildcard has replaced the listener, or its ServiceEntry was deleted. */
async function changedAddresses({ old, fresh }: Proxies): Promise<ReadonlySet<string>> {
  const [before, after] = await Promise.all([listenersOf(old), listenersOf(fresh)]);
  const dropped = portsOf(before.addresses.difference(after.addresses)).union(
    before.wildcards.difference(after.wildcards),
  );
  return new Set([...after.addresses.difference(before.addresses)].filter((each) => dropped.has(portOf(each))));
}

/** A ServiceEntry without an allocated address has a listener for all addresses. */
async function listenersOf(read: ReadAdmin) {
  return { addresses: await namesOf(read, allocated), wildcards: await namesOf(read, wildcardPorts) };
}

const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1);

const portsOf = (addresses: ReadonlySet<string>): ReadonlySet<string> => new Set([...addresses].map(portOf));
