// Finds ports, hosts and backends that a new gateway lacks. It is ready without them, for example if its istiod does not see a Gateway.
import { escapeControls } from '../../core/std/escape-controls.ts';
import { findEndpointDefect } from './endpoint-defects.ts';
import {
  activeClusters,
  findLost,
  isSidecar,
  namesOf,
  type Proxies,
  type Query,
  type ReadAdmin,
  wildcardPorts,
  without,
} from './read-admin.ts';

const routesPath = '/config_dump?resource=dynamic_route_configs';

/** The answers and their fields with lists of hosts. */
const hostLists = [
  ['/config_dump?resource=dynamic_listeners&mask=active_state', 'server_names'],
  [routesPath, 'domains'],
] as const;

/** `*` does not count, because a port without routes has it. Nor do the Services of an east-west gateway, which change too often. */
const hostPattern = /^ *"(?!\*"|outbound_\.)([^":]{1,256})",?$/gm;
/** The virtual host of routes without a hostname is named `*:PORT`, and that of a port without routes `blackhole:PORT`. */
const anyHost: Query = [routesPath, /^ *"name": "(\*:\d{1,5})",?$/gm];
const backendPattern = /^ *"(?:cluster|name)": "(outbound\|.{1,256})",?$/gm;
const routedBackends: Query = [routesPath, backendPattern];

/** The end of a message about something that a gateway lacks on its way back. */
export const ifDeleted =
  '; if that was deleted, restart the pod, or go back with `fairway move` (--back or a hold) and add --allow-config-loss';

/** Sidecars are not compared, because their listeners and hosts may differ. */
export async function findGatewayDefect({ old, fresh, isRescue, mayLoseHosts }: Proxies): Promise<string | undefined> {
  if (mayLoseHosts === true || (await isSidecar(old))) return undefined;
  const wayOut = isRescue === true ? ifDeleted : '';
  const [port] = await without(await namesOf(old, wildcardPorts), fresh, wildcardPorts);
  if (port !== undefined)
    return `the new gateway does not listen on the port ${port}, but the old one does; check that its istiod sees the Gateway${wayOut}`;
  const host = await findHost({ old, fresh });
  // The route of one team must not keep all others on a bad revision.
  if (host === undefined) return isRescue === true ? undefined : await findBackendDefect({ old, fresh });
  return `the new gateway does not serve ${escapeControls(host)}, but the old one does; check that its istiod sees the Gateway and the routes${wayOut}`;
}

async function findHost({ old, fresh }: Proxies): Promise<string | undefined> {
  for (const [path, field] of hostLists) {
    const host = await findLost({ old: listsOf(old, field), fresh: listsOf(fresh, field) }, [path, hostPattern]);
    if (host !== undefined) return host;
  }
  return await findLost({ old, fresh }, anyHost);
}

/** Teams can share a host. The names of their routes differ between versions of Istio, but those of their backends do not. */
async function findBackendDefect(proxies: Proxies): Promise<string | undefined> {
  const used = await namesOf(proxies.old, routedBackends);
  const lost = (await findLost(proxies, routedBackends, used)) ?? (await findLost(proxies, activeClusters, used));
  if (lost !== undefined)
    return `the new gateway sends no requests to ${escapeControls(lost)}, but the old one does; check that its istiod sees that Service and its routes, or try again if these have just changed`;
  return await findEndpointDefect(proxies, used);
}

/** Passes only the items of the lists with this name. */
function listsOf(read: ReadAdmin, field: string): ReadAdmin {
  const bounds = new RegExp(`^ *(?:("${field}": \\[)|\\],?)$`, 'gm');
  return (path, onLines) => {
    let isInside = false;
    return read(path, (text) => {
      let from = 0;
      for (const { 1: opening, index } of text.matchAll(bounds)) {
        if (isInside) onLines(text.slice(from, index));
        [isInside, from] = [opening !== undefined, index];
      }
      if (isInside) onLines(text.slice(from));
    });
  };
}
