// Finds defects with which a new Envoy still gets ready, so that it does not replace a proxy that works.
import { detachText } from '../../core/std/detach.ts';
import { escapeControls } from '../../core/std/escape-controls.ts';
import { allocatedRoutes, findAddressDefect, findMachineAddressDefect } from './address-defects.ts';
import { findGatewayDefect, ifDeleted } from './gateway-defects.ts';
import { findLostKeys } from './jwt-defects.ts';
import {
  activeClusters,
  counted,
  dumped,
  has,
  isSidecar,
  lenient,
  nameField,
  namesOf,
  others,
  type Proxies,
  type Query,
  type ReadAdmin,
  scan,
  without,
} from './read-admin.ts';
import { findLostModule, findRejectingModule } from './wasm-defects.ts';

export type { ReadAdmin };

const queries = {
  rejectedClusters: counted('cluster_manager.cds.update_rejected'),
  rejectedListeners: counted('listener_manager.lds.update_rejected'),
  draining: counted('listener_manager.total_(?:filter_chains|listeners)_draining'),
  cluster: activeClusters,
  listener: ['/listeners', /^(.{1,256}?)::/gm],
  route: dumped('dynamic_route_configs', 'route_config.name'),
  extension: dumped('ecds_filters', 'ecds_filter.name'),
  secret: dumped('dynamic_active_secrets', 'name'),
  host: ['/certs', /^ *"dns": "(.{1,256})",?$/gm],
} as const satisfies Readonly<Record<string, Query>>;

const [listeners, routes] = ['/config_dump?resource=dynamic_listeners', '/config_dump?resource=dynamic_route_configs'];
const clusterField = /^ *"(?:name|cluster|cluster_name)": "(.{1,256})",?$/gm;

/** Where the configuration names a resource. These answers can be long. Envoy also lists the listeners that it has rejected. */
const uses = {
  cluster: [
    [listeners, clusterField],
    [routes + others, clusterField],
  ],
  listener: [[listeners, nameField]],
  route: [[listeners, /^ *"route_config_name": "(.{1,256})",?$/gm]],
  extension: [[listeners, nameField]],
} as const satisfies Readonly<Record<string, readonly Query[]>>;

/** What `findTrialDefect` reads of an old sidecar. For a gateway it also reads the hosts. */
export const oldProxyPaths: readonly string[] = [...Object.values(queries), allocatedRoutes].map(([path]) => path);

/** A defect that the old proxy has too does not count, because it would stop every rollback. Rejects if the new proxy does not answer. */
export async function findDefect(proxies: Proxies): Promise<string | undefined> {
  const both = { ...proxies, old: lenient(proxies.old) };
  const ofModules = [findLostModule(both), findRejectingModule(proxies)];
  return await firstOf(findLostConfiguration(both), ...ofModules, findLostKeys(both));
}

/** `findDefect` for two proxies of one machine or pod. */
export async function findSameHostDefect(proxies: Proxies): Promise<string | undefined> {
  return await firstOf(findDefect(proxies), findLostTunnel({ ...proxies, old: lenient(proxies.old) }));
}

/** For two proxies of one pod: the defects that a new pod would not have. `own` is the proxy that the injector added. */
export async function findInPlaceDefect(proxies: Proxies, own = proxies.old): Promise<string | undefined> {
  const both = { ...proxies, old: lenient(proxies.old) };
  return await firstOf(findLostTunnel(both), findAddressDefect(both, lenient(own)));
}

/** A pod or WorkloadEntry keeps its label `networking.istio.io/tunnel`, so its callers continue to use HBONE. */
async function findLostTunnel({ old, fresh }: Proxies): Promise<string | undefined> {
  return (await has(old, tunnelListener)) ? await findMissingTunnel(fresh) : undefined;
}

export async function findMissingTunnel(fresh: ReadAdmin): Promise<string | undefined> {
  if (await has(fresh, tunnelListener)) return undefined;
  return 'the new proxy does not accept HBONE, which callers use; set PILOT_ENABLE_AMBIENT in its istiod, or replace the pod or machine';
}

const tunnelListener: Query = [queries.listener[0], /^(connect_terminate)::/gm];

/** For a new proxy of a machine that no client reaches yet. */
export async function findTrialDefect(proxies: Proxies): Promise<string | undefined> {
  return await firstOf(findLostConfiguration(proxies), findMachineAddressDefect(proxies));
}

/** For a new proxy that is ready. */
async function findLostConfiguration(proxies: Proxies): Promise<string | undefined> {
  return await firstOf(
    findRejected(proxies, 'cluster', queries.rejectedClusters),
    findRejected(proxies, 'listener', queries.rejectedListeners),
    // Istio's statistics omit rejections of the other types.
    findUnloaded(proxies, 'route'),
    findUnloaded(proxies, 'extension'),
    findSecretDefect(proxies),
    findGatewayDefect(proxies),
  );
}

/** A rejection of a type of which the old proxy has never rejected anything. It also shows before the new proxy is ready. */
export async function findRejection({ old, fresh }: Proxies): Promise<string | undefined> {
  for (const query of [queries.rejectedClusters, queries.rejectedListeners])
    if ((await has(fresh, query)) && !(await has(old, query))) return rejected;
  return undefined;
}

const rejected = 'the new Envoy rejected its configuration; its log says why';

/**
 * istiod does not send a rejected cluster again, so the next change of any Service makes the proxy ready without it.
 * The old proxy's counter may be from a mistake that was corrected long ago, so then the names decide.
 */
async function findRejected(
  proxies: Proxies,
  kind: 'cluster' | 'listener',
  counter: Query,
): Promise<string | undefined> {
  if (!(await has(proxies.fresh, counter))) return undefined;
  return (await has(proxies.old, counter)) ? await findUnloaded(proxies, kind) : rejected;
}

/** Another revision may not need a resource of the old proxy, so it counts only if the new proxy's configuration names it. */
async function findUnloaded({ old, fresh }: Proxies, kind: keyof typeof uses): Promise<string | undefined> {
  const missing = await without(await namesOf(old, queries[kind]), fresh, queries[kind]);
  let unused = missing;
  for (const use of uses[kind]) unused = await without(unused, fresh, use);
  // It may have arrived since the first request.
  return describe(kind, await without(missing.difference(unused), fresh, queries[kind]));
}

async function findSecretDefect(proxies: Proxies): Promise<string | undefined> {
  const defect = await findUnusableSecret(proxies);
  if (defect === undefined || proxies.isRescue !== true || (await isSidecar(proxies.old))) return defect;
  return proxies.mayLoseHosts === true ? undefined : defect + ifDeleted;
}

/** A gateway also gets ready without a certificate. Envoy lists a secret that it has rejected as active, but not among its certificates. */
async function findUnusableSecret({ old, fresh, areOfTwoPods }: Proxies): Promise<string | undefined> {
  const secrets = new Set(await namesOf(old, queries.secret));
  for (const own of ['default', 'ROOTCA']) secrets.delete(own);
  const missing = await without(secrets, fresh, queries.secret);
  const unused = await without(missing, fresh, dumped('dynamic_warming_secrets', 'name'));
  if (secrets.size === 0 || missing.size > unused.size) return describe('secret', missing.difference(unused));
  const hosts = await without(await namesOf(old, queries.host), fresh, queries.host);
  // The hosts of a secret that the new proxy does not need are missing too. Its listeners do not name these.
  const dropped = unused.size === 0 ? unused : await without(hosts, fresh, [listeners, /^ *"(.{1,256})",?$/gm]);
  const lost = hosts.difference(dropped);
  const isRenamed = areOfTwoPods === true && lost.size > 0 && (await countNewHosts({ old, fresh })) >= lost.size;
  return (isRenamed ? undefined : describe('certificate for', lost)) ?? (await findSharedHost({ old, fresh }));
}

/** A certificate can have the name of its pod, as with SPIRE or cert-manager's CSI driver. A new pod then has another name in its place. */
async function countNewHosts({ old, fresh }: Proxies): Promise<number> {
  return (await without(await namesOf(fresh, queries.host), old, queries.host)).size;
}

/** Several servers can share a name, such as a wildcard. Envoy lists a certificate once for each server that can use it. */
async function findSharedHost({ old, fresh }: Proxies): Promise<string | undefined> {
  const { servers, hosts } = await countCertificates(fresh);
  let configured = 0;
  // Subtracts the servers with the mesh's certificate (`default`), because it has no DNS name and `servers` omits them.
  // Otherwise the counts below would be compared in every sidecar, and they include the client certificates of clusters.
  await scan(fresh, [listeners, /(\.DownstreamTlsContext|"name": "default)"/g], (text) => {
    configured += text.endsWith('default') ? -1 : 1;
  });
  // A server that was removed keeps its certificate while it drains.
  if (configured <= servers || (await has(old, queries.draining))) return undefined;
  const before = await countCertificates(old);
  const fewer = [...hosts].filter(([host, count]) => count < (before.hosts.get(host) ?? 0));
  return describe('certificate of a server for', new Set(fewer.map(([host]) => host)));
}

/** How many entries have DNS names, and how many have each first name. */
async function countCertificates(read: ReadAdmin) {
  const counts = { servers: 0, hosts: new Map<string, number>() };
  let isFirst = false;
  await scan(read, ['/certs', /^ *"(?:dns": "|(?=(?:cert_chain|ca_cert)"))(.{1,256}?)"/gm], (text) => {
    const isHost = text !== 'cert_chain' && text !== 'ca_cert';
    if (isHost && isFirst && counts.servers++ < maxServers)
      counts.hosts.set(detachText(text), (counts.hosts.get(text) ?? 0) + 1);
    isFirst = text === 'cert_chain';
  });
  return counts;
}

const maxServers = 2000;

function describe(kind: string, [name]: ReadonlySet<string>): string | undefined {
  return name && `the new Envoy lacks the ${kind} ${escapeControls(name)}, which the old one has; its log says why`;
}

async function firstOf(...checks: readonly Promise<string | undefined>[]): Promise<string | undefined> {
  return (await Promise.all(checks)).find(Boolean);
}
