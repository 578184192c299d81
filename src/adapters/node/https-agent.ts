// An agent that follows HTTPS_PROXY and NO_PROXY as kubectl does. Node opens the tunnels.
import { Agent } from 'node:https';
import { isIPv6 } from 'node:net';
import { addAbortSignal } from 'node:stream';
import { type Environment, nodeProxyEnv, proxyFor } from './proxy-for.ts';

interface Limits {
  /** How long a connection or its tunnel may be silent. */
  readonly idleMs?: number;
  /** Closes all connections. The signal of a request does not end a tunnel that is still being opened. */
  readonly signal?: AbortSignal;
}

/** Ignores a SOCKS proxy. @throws UsageError if HTTPS_PROXY is not the address of a proxy */
export function httpsAgent(env: Environment, { idleMs, signal }: Limits = {}): Agent {
  const options = { keepAlive: true, timeout: idleMs };
  const proxyEnv = nodeProxyEnv({ HTTPS_PROXY: env['HTTPS_PROXY'] || env['https_proxy'] });
  const [agent, direct, tunnelling] = [new Agent(options), new Agent(options), new Agent({ ...options, proxyEnv })];
  agent.createConnection = (to, onSocket) => {
    const host = to.host ?? '';
    const url = new URL(`https://${isIPv6(host) ? `[${host}]` : host}:${to.port}`);
    const socket = (proxyFor(url, env) === undefined ? direct : tunnelling).createConnection(to, onSocket);
    return socket && signal ? addAbortSignal(signal, socket) : socket;
  };
  return agent;
}
