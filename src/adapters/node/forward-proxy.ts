// Sends requests through an HTTP proxy, as Go's client does: with the whole URL, or with TLS through a tunnel.
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { basicLogin } from '../../core/std/basic-login.ts';
import type { HttpRequest } from '../../ports/host.ts';
import { proxyFor } from './proxy-for.ts';

export interface ForwardProxy {
  readonly host: string;
  readonly port: number;
  readonly headers: Readonly<Record<string, string>>;
}

/** Undefined: connect directly. @throws Error if the proxy's address is not an http:// URL */
export function forwardProxyOf(request: HttpRequest): ForwardProxy | undefined {
  const { proxyEnv, tls } = request;
  const address = proxyEnv && proxyFor(new URL(`${tls ? 'https' : 'http'}://${authorityOf(request)}`), proxyEnv);
  if (address === undefined) return undefined;
  const url = URL.parse(address);
  if (url?.protocol !== 'http:') throw new Error('the address of the proxy must be an http:// URL');
  const login = basicLogin(url);
  const headers = login === undefined ? {} : { 'proxy-authorization': login };
  return { host: url.hostname.replace(/^\[|\]$/g, ''), port: Number(url.port || 80), headers };
}

/** The request to the proxy for a request without TLS. */
export function throughProxy(request: HttpRequest, { host, port, headers }: ForwardProxy): HttpRequest {
  const authority = authorityOf(request).replace(/:80$/, '');
  const path = `http://${authority}${request.path}`;
  return { ...request, host, port, path, headers: { host: authority, ...request.headers, ...headers } };
}

const maxHeadBytes = 16_384;

/** A connection to the request's server. Rejects if the proxy refuses it, or does not answer in time. */
export async function openTunnel(request: HttpRequest, { host, port, headers }: ForwardProxy): Promise<Socket> {
  const authority = authorityOf(request);
  const lines = Object.entries({ host: authority, ...headers }).map(([name, value]) => `${name}: ${value}\r\n`);
  const socket = connect({ host, port });
  const fail = (problem: string) => () => socket.destroy(new Error(`the proxy ${problem}`));
  const timer = request.timeoutMs === undefined ? undefined : setTimeout(fail('does not answer'), request.timeoutMs);
  const onEnd = fail('closed the connection');
  socket.once('end', onEnd).write(`CONNECT ${authority} HTTP/1.1\r\n${lines.join('')}\r\n`);
  let head = '';
  try {
    while (!head.includes('\r\n\r\n') && head.length < maxHeadBytes) head += String((await once(socket, 'data'))[0]);
  } finally {
    clearTimeout(timer);
  }
  if (/^HTTP\/1\.[01] 200/.test(head)) return socket.off('end', onEnd);
  socket.destroy();
  throw new Error(`the proxy refuses a connection to ${authority}: ${head.split('\r', 1)[0]?.slice(0, 100)}`);
}

function authorityOf({ host, port }: HttpRequest): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}
