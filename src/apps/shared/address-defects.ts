// With DNS capture, a pod's own agent answers queries also after a move. Its addresses for ServiceEntries are those of the old istiod.
import { detachText } from '../../core/std/detach.ts';
import { escapeControls } from '../../core/std/escape-controls.ts';
import {
  activeClusters,
  namesOf,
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

/** The name of each listener that matches, followed by the clusters that it leads to. */
const routesOf = (listeners: string): Query => [
  `/config_dump?resource=dynamic_listeners&name_regex=${encodeURIComponent(listeners)}`,
  /"(outbound\|[^"\n]{1,256}|[\da-f.:]{2,45}_\d{1,5})"/g,
];
export const allocatedRoutes = routesOf(String.raw`(240\.240\.|2001:2:).*`);

/**
 * The pod's DNS keeps the old addresses. Each ServiceEntry counts, because Envoy's statistics do not show which ones are in use:
 * the counters of connections start again when a DestinationRule or an endpoint changes.
 * @param own the proxy that the injector added. `proxies.old` can be the bridge of an earlier move
 */
export async function findAddressDefect(proxies: Proxies, own: ReadAdmin): Promise<string | undefined> {
  const route = await findChangedRoute(proxies);
  if (route === undefined) return undefined;
  // A proxy of the agent's own istiod has the same addresses as the agent.
  const ofAgent = await namesOf(own, controlPlane);
  if (ofAgent.size > 0 && (await without(ofAgent, proxies.fresh, controlPlane)).size === 0) return undefined;
  return describe(route, 'pod');
}

/** On a machine both agents answer queries while both proxies run, and applications cache the answers. */
export async function findMachineAddressDefect(proxies: Proxies): Promise<string | undefined> {
  const route = await findChangedRoute(proxies);
  return route && `${describe(route, 'machine')}. If you have switched DNS capture on or off, restart the machine`;
}

/** An allocated address with its port, and a cluster that its listener leads to. A VirtualService can route it to another host. */
type Route = readonly [address: string, cluster?: string];

function describe([address, cluster]: Route, owner: 'pod' | 'machine'): string {
  const host = cluster === undefined ? '' : `, which leads to ${escapeControls(cluster.split('|').at(-1) ?? '')}`;
  return `the new proxy expects another address than the ${owner}'s DNS has for a ServiceEntry: ${address}${host}; give it the same address in both revisions, set the same PILOT_ENABLE_IP_AUTOALLOCATE in both istiods, or replace the ${owner}`;
}

/** An address that only one proxy has is harmless if the other one does not know its ServiceEntry at all. */
async function findChangedRoute(proxies: Proxies): Promise<Route | undefined> {
  const [before, after] = await Promise.all([listenersOf(proxies.old), listenersOf(proxies.fresh)]);
  if (before.wildcards.size === 0) return undefined; // the old proxy has not answered
  const [added, removed] = [after.addresses.difference(before.addresses), before.addresses.difference(after.addresses)];
  const closed = portsOf(removed).union(before.wildcards.difference(after.wildcards));
  const successor = [...added].find((address) => closed.has(portOf(address)));
  if (successor === undefined)
    return (await findKnown(proxies.old, await readRoutes(proxies.fresh, added))) ?? findUnserved(proxies, removed);
  // Only the message needs the route, and a large dump can fail.
  const [route] = await readRoutes(proxies.fresh, new Set([successor])).catch(() => []);
  return route ?? [successor];
}

/** Without an address, a ServiceEntry shares the listener for all addresses. On a TCP port, that listener leads to only one of them. */
async function findUnserved({ old, fresh }: Proxies, removed: ReadonlySet<string>): Promise<Route | undefined> {
  const routes = await readRoutes(old, removed);
  const wildcards = routesOf(String.raw`(0\.0\.0\.0|\[?::\]?)_(${[...portsOf(removed)].slice(0, maxPorts).join('|')})`);
  const unserved = await without(clustersOf(routes), fresh, wildcards);
  return await findKnown(
    fresh,
    routes.filter(([, cluster = '']) => unserved.has(cluster)),
  );
}

/** The first route whose cluster this proxy has. */
async function findKnown(read: ReadAdmin, routes: readonly Route[]): Promise<Route | undefined> {
  const unknown = await without(clustersOf(routes), read, activeClusters);
  return routes.find(([, cluster = '']) => !unknown.has(cluster));
}

/** The pod is not trusted. Further routes are not checked, and further ports count as not served. */
const [maxRoutes, maxPorts] = [2000, 200];

async function readRoutes(read: ReadAdmin, addresses: ReadonlySet<string>): Promise<readonly Route[]> {
  const byListener = new Map([...addresses].map((each) => [each.replace(/^\[?(.*?)\]?:(\d+)$/, '$1_$2'), each]));
  const routes = new Map<string, Route>();
  let address: string | undefined;
  const onName = (name: string): void => {
    if (!name.startsWith('outbound|')) address = byListener.get(name);
    else if (address !== undefined && routes.size < maxRoutes && !routes.has(name)) {
      const cluster = detachText(name);
      routes.set(cluster, [address, cluster]);
    }
  };
  if (addresses.size > 0) await scan(read, allocatedRoutes, onName);
  return [...routes.values()];
}

/** Both sets come from one answer. If only one of two requests failed, all addresses would seem to have changed. */
async function listenersOf(read: ReadAdmin) {
  const wildcards = new Set<string>();
  const readBoth: ReadAdmin = (path, onLines) =>
    read(path, (text) => {
      for (const [, port = ''] of text.matchAll(wildcardPorts[1])) wildcards.add(port);
      onLines(text);
    });
  return { addresses: await namesOf(readBoth, allocated), wildcards };
}

const portOf = (address: string): string => address.slice(address.lastIndexOf(':') + 1);

const portsOf = (addresses: ReadonlySet<string>): ReadonlySet<string> => new Set([...addresses].map(portOf));

const clustersOf = (routes: readonly Route[]): ReadonlySet<string> => new Set(routes.map(([, name = '']) => name));
