// The DNS proxy: listens by UDP and TCP, answers queries for names of the mesh, and forwards the rest to the servers of
// resolv.conf. Public API of this folder. Source: Istio's pkg/dns/client.
import { parseResolvConf, podDomains } from '../../../core/sidecar/dns/index.ts';
import { prng } from '../../../core/std/prng.ts';
import type { Host } from '../../../ports/host.ts';
import type { ListenAddress, Listener, SocketAddress, Transport } from '../../../ports/messages.ts';
import type { Context, Part } from '../part.ts';
import type { Forwarding } from './forward.ts';
import type { DnsOptions } from './options.ts';
import { queryQueue } from './query-queue.ts';
import { type Responder, responder } from './responder.ts';

export interface DnsProxy extends Part, Omit<Responder, 'respond'> {
  /** Stops as soon as no query waits for its answer. */
  readonly close: () => void;
}

const defaultAddress = 'localhost:15053';
const resolvConf = '/etc/resolv.conf';
/**
 * On a machine whose only resolver is the agent, resolv.conf names the agent itself. The original file is kept here.
 */
const originalResolvConf = '/var/lib/istio/resolv.conf';
const dnsPort = 53;

export function createDnsProxy(options: DnsOptions, context: Context): DnsProxy {
  const { host } = context;
  const isOnlyResolver = options.address.endsWith(':53') && host.processes.isRoot;
  const { path, text } = readResolvConf(host, isOnlyResolver);
  const { servers, search } = parseResolvConf(text ?? '');
  const { respond, ...table } = responder({
    place: podDomains(options.namespace, options.domain, search),
    beforeTable: isOnlyResolver ? 'forward' : 'refuse',
    forwarding: forwardingTo(servers, options, context),
    nowMs: host.clock.nowMs,
  });
  const queries = queryQueue(respond, host);
  let listeners: readonly Listener[] = [];
  const start = async (): Promise<string | undefined> => {
    if (text === undefined) return `DNS proxy: cannot read ${path}`;
    try {
      listeners = await listen(options, context, servers, queries.respond);
      return undefined;
    } catch (error) {
      return `DNS proxy: ${String(error)}`;
    }
  };
  const stop = (): void => listeners.forEach((listener) => listener.end());
  return { ...table, start, stop, close: () => queries.whenIdle(stop) };
}

function readResolvConf(
  { files }: Host,
  isOnlyResolver: boolean,
): { readonly path: string; readonly text: string | undefined } {
  const path = isOnlyResolver && files.exists(originalResolvConf) ? originalResolvConf : resolvConf;
  return { path, text: files.read(path) };
}

function forwardingTo(servers: readonly string[], options: DnsOptions, { host, log }: Context): Forwarding {
  return {
    messages: host.messages,
    log,
    servers: servers.map((server) => ({ host: server, port: dnsPort })),
    parallel: options.forwardParallel,
    timeoutMs: options.forwardTimeoutMs,
    prng: prng(host.nonce()),
  };
}

async function listen(
  options: DnsOptions,
  context: Context,
  servers: readonly string[],
  respond: Responder['respond'],
): Promise<readonly Listener[]> {
  const isShared = options.isShared === true;
  const places = listenPlaces(listenAddress(options, context), servers).map((place) => ({ ...place, isShared }));
  const listeners = await listenAll(context.host, places, respond);
  context.log('info', 'DNS proxy started', { addresses: places.map(({ host, port }) => `${host} ${port}`), servers });
  return listeners;
}

function listenAddress({ address }: DnsOptions, { host, log }: Context): string {
  if (address === '') return defaultAddress;
  if (!address.endsWith(':53') || host.processes.isRoot) return address;
  log('error', 'DNS on port 53 needs root', { instead: defaultAddress });
  return defaultAddress;
}

/** Where to listen for HOST:PORT. Throws if the address has another form. */
export function listenPlaces(address: string, servers: readonly string[]): readonly SocketAddress[] {
  const [, name = '', digits = ''] = /^(.*):(\d+)$/.exec(address) ?? [];
  const port = Number(digits);
  if (digits === '' || port > 65_535) throw new Error(`${address} is not HOST:PORT`);
  if (name !== 'localhost') return [{ host: name.replace(/^\[(.*)\]$/, '$1') || '0.0.0.0', port }];
  const v6 = servers.some((server) => server.includes(':'));
  const v4 = servers.some((server) => !server.includes(':')) || !v6;
  return [...(v4 ? [{ host: '127.0.0.1', port }] : []), ...(v6 ? [{ host: '::1', port }] : [])];
}

/** Listens by UDP and TCP at each place. Rejects, and listens nowhere, if one of them is taken. */
async function listenAll(
  host: Host,
  places: readonly ListenAddress[],
  respond: Responder['respond'],
): Promise<readonly Listener[]> {
  const listeners: Listener[] = [];
  try {
    for (const place of places)
      for (const transport of ['udp', 'tcp'] as const satisfies readonly Transport[])
        listeners.push(await host.messages.serve(transport, place, (bytes) => respond(transport, bytes)));
    return listeners;
  } catch (error) {
    for (const listener of listeners) listener.end();
    throw error;
  }
}
