// An agent that follows HTTPS_PROXY and NO_PROXY as kubectl does. Node opens the tunnels.
import { Agent } from 'node:https';
import { isIPv6 } from 'node:net';
import { addAbortSignal, type Duplex } from 'node:stream';
import { type Environment, nodeProxyEnv, proxyFor } from './proxy-for.ts';

interface Limits {
  /** How long a tunnel and its TLS handshake may take. Default: 30 s. */
  readonly tunnelMs?: number;
  /** Closes all connections. The signal of a request does not end a tunnel that is still being opened. */
  readonly signal?: AbortSignal;
}

/** Ignores a SOCKS proxy. @throws UsageError if HTTPS_PROXY is not the address of a proxy */
export function httpsAgent(env: Environment, { tunnelMs = 30_000, signal }: Limits = {}): Agent {
  const proxyEnv = nodeProxyEnv({ HTTPS_PROXY: env['HTTPS_PROXY'] || env['https_proxy'] });
  // The time-out closes idle connections before a NAT gateway forgets them.
  const [agent, direct] = [new Agent({ keepAlive: true, timeout: 60_000 }), new Agent()];
  const tunnel = proxyEnv['HTTPS_PROXY'] === undefined ? undefined : tunnelOpener(new Agent({ proxyEnv }), tunnelMs);
  agent.createConnection = (to, onSocket) => {
    const host = to.host ?? '';
    const url = new URL(`https://${isIPv6(host) ? `[${host}]` : host}:${to.port}`);
    const socket =
      tunnel && proxyFor(url, env) !== undefined ? tunnel(to, onSocket) : direct.createConnection(to, onSocket);
    return socket && signal ? addAbortSignal(signal, socket) : socket;
  };
  return agent;
}

/** Closes a tunnel that is refused or too slow. Node leaves its connection open without a listener, so a reset would end the process. */
function tunnelOpener(agent: Agent, limitMs: number): Agent['createConnection'] {
  return (to, onSocket) => {
    const timer = setTimeout(() => socket?.destroy(new Error(`no tunnel within ${limitMs / 1000} s`)), limitMs).unref();
    const socket: Duplex | null | undefined = agent.createConnection(to, (error, opened) => {
      clearTimeout(timer);
      if (error) socket?.destroy();
      onSocket?.(error, opened);
    });
    return socket?.on('error', () => {});
  };
}
