// Connects to the cluster of a kubeconfig or of the pod's service account. @kubernetes/client-node reads the
// configuration and renews credentials (exec plugins, token files); `transport.ts` sends the requests.

import type { RequestOptions } from 'node:https';
import type { KubeConfig } from '@kubernetes/client-node';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { prng } from '../../core/std/prng.ts';
import { withoutCredentials } from '../../core/std/without-credentials.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { trustMachineRoots } from '../node/machine-roots.ts';
import { parseProxy, proxyFor } from '../node/proxy-for.ts';
import { type FollowOptions, followResource } from './follow.ts';
import { type KubeconfigChoice, loadKubeconfig } from './kubeconfig.ts';
import { podHttp } from './pod-http.ts';
import { type Server, transport } from './transport.ts';

export interface ConnectOptions extends KubeconfigChoice {
  readonly context?: string | undefined;
  /** A monotonic clock: it decides when requests are repeated. */
  readonly nowMs: () => number;
  readonly log: FollowOptions['log'];
}

export interface Connection extends Cluster {
  /** The URL of the API server, for messages. */
  readonly address: string;
  /** The namespace of the kubeconfig's context. */
  readonly namespace: string;
  readonly podHttp: PodHttp;
  readonly close: () => void;
}

export async function connect(options: ConnectOptions): Promise<Connection> {
  const config = await loadKubeconfig(options);
  const http = transport(serverOf(config, options));
  const followOptions: FollowOptions = {
    transport: http,
    nowMs: options.nowMs,
    prng: prng(`${process.pid}/${options.nowMs()}`),
    log: options.log,
  };
  return {
    address: withoutCredentials(config.getCurrentCluster()?.server ?? ''),
    namespace: config.getContextObject(config.getCurrentContext())?.namespace ?? 'default',
    podHttp: podHttp(config),
    send: http.send,
    follow: (resource, what, sink) => followResource(resource, what, sink, followOptions),
    close: http.close,
  };
}

/** Closes the connection to a proxy that opens no tunnel. It does not limit a request. */
const tunnelMs = 30_000;

function serverOf(config: KubeConfig, { context, env = {} }: ConnectOptions): Server {
  const url = serverUrlOf(config, context);
  const behindProxy = chooseProxy(config, proxyFor(url, env));
  const read = async (): Promise<RequestOptions> => {
    const applied: RequestOptions = {};
    await config.applyToHTTPSOptions(applied);
    if (applied.ca === undefined && url.protocol === 'https:') trustMachineRoots();
    // The library creates a new agent for each request, which would close the connection after it. Only a proxy needs
    // that agent.
    if (behindProxy) applied.timeout = tunnelMs;
    else delete applied.agent;
    return applied;
  };
  // Requests that begin together share the credentials, because the library would start a login program for each.
  let reading: Promise<RequestOptions> | undefined;
  return { url, options: () => (reading ??= read().finally(() => (reading = undefined))) };
}

/**
 * Sets the proxy of the current cluster, unless the kubeconfig names one, and returns whether it has a proxy. A pod reaches its own
 * cluster directly: its HTTPS_PROXY is for the address in `--config`.
 */
function chooseProxy(config: KubeConfig, ofEnvironment: string | undefined): boolean {
  const cluster = config.getCurrentCluster();
  if (cluster === null || config.getCurrentContext() === 'inClusterContext') return false;
  const proxyUrl = cluster.proxyUrl || ofEnvironment;
  if (proxyUrl !== undefined)
    parseProxy(proxyUrl, cluster.proxyUrl ? 'proxy-url in the kubeconfig' : 'HTTPS_PROXY or HTTP_PROXY');
  Object.assign(cluster, { proxyUrl });
  return proxyUrl !== undefined;
}

/** The library's default if there is neither a kubeconfig nor a service account. */
const libraryDefault = { context: 'loaded-context', server: 'http://localhost:8080' };

/**
 * The API server of a context; undefined means the current context.
 * @throws TransientError if the kubeconfig or the context's cluster is missing, UsageError for other mistakes
 */
export function serverUrlOf(config: KubeConfig, context: string | undefined): URL {
  if (
    config.getCurrentContext() === libraryDefault.context &&
    config.getCurrentCluster()?.server === libraryDefault.server
  )
    throw noKubeconfig();
  const names = config.getContexts().map(({ name }) => name);
  const known = names.length === 0 ? 'the kubeconfig has no contexts' : `its contexts are: ${names.join(', ')}`;
  if (context !== undefined && !names.includes(context))
    throw new UsageError(`the kubeconfig has no context ${context}`, { hint: known });
  if (context !== undefined) config.setCurrentContext(context);
  const cluster = config.getCurrentCluster();
  if (cluster === null && context !== undefined)
    throw new TransientError(`the context ${context} names a cluster that the kubeconfig does not have`, {
      hint: `add the cluster, or run: kubectl config delete-context ${context}`,
    });
  if (cluster === null)
    throw new UsageError('the kubeconfig has no current context with a cluster', { hint: `set --context; ${known}` });
  return urlOf(cluster);
}

function urlOf(cluster: { readonly server: string; readonly skipTLSVerify: boolean }): URL {
  // kubectl also accepts HOST:PORT.
  if (/^[^/@]+:\d+$/.test(cluster.server)) Object.assign(cluster, { server: `https://${cluster.server}` });
  const { server, skipTLSVerify } = cluster;
  const shown = withoutCredentials(server);
  if (!URL.canParse(server)) throw new UsageError(`the server in the kubeconfig is not a valid URL: ${shown}`);
  const url = new URL(server);
  // The library would report this only with the first request.
  if (url.protocol === 'http:' && !skipTLSVerify)
    throw new UsageError(`the server in the kubeconfig does not use TLS: ${shown}`, {
      hint: 'credentials would be sent unencrypted; to allow that, set insecure-skip-tls-verify: true for this cluster',
    });
  return url;
}

function noKubeconfig(): TransientError {
  return new TransientError('no kubeconfig found', {
    hint: 'set --kubeconfig or KUBECONFIG, or create ~/.kube/config',
  });
}
