// HTTP requests and TCP connections. Every request has its own connection: the agent makes few requests, and a kept connection to Envoy or
// the application would look like unfinished work.

import { lookup as lookupAll } from 'node:dns/promises';
import * as http from 'node:http';
import { type AddressInfo, connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { canonicalHeaders } from '../../core/std/canonical-headers.ts';
import { lenientParser } from '../../core/std/lenient-parser.ts';
import type {
  DialResult,
  DialTarget,
  FetchResult,
  HostNet,
  HttpRequest,
  RelayEnd,
  Server,
  StreamResult,
} from '../../ports/host.ts';
import { addresses } from './addresses.ts';
import { failOnUpgrade } from './fail-on-upgrade.ts';
import { failure } from './failure.ts';
import { forwardProxyOf, openTunnel, throughProxy } from './forward-proxy.ts';
import { grpcHealth } from './grpc-health.ts';
import { serve } from './serve.ts';
import { sourceOptions } from './source-options.ts';
import { openTls } from './tls-request.ts';

export const nodeNet: HostNet = {
  fetch: fetchBody,
  open,
  dial,
  grpcHealth,
  serve,
  listen,
  relay,
  send,
  addresses,
  lookup,
};

const defaultMaxBytes = 2 ** 24;

async function fetchBody(request: HttpRequest): Promise<FetchResult> {
  const opened = await open(request);
  if (opened.kind === 'failed') return opened;
  const { maxBytes = defaultMaxBytes } = request;
  const chunks: Uint8Array[] = [];
  let size = 0;
  try {
    for await (const chunk of opened.body) {
      chunks.push(chunk.subarray(0, maxBytes - size));
      size += chunk.length;
      if (size > maxBytes) break;
    }
  } catch (error) {
    return failure(error);
  }
  return { ...opened, body: Buffer.concat(chunks), cut: size > maxBytes };
}

async function open(request: HttpRequest): Promise<StreamResult> {
  try {
    const proxy = forwardProxyOf(request);
    if (request.tls === true) return await openTls(request, proxy && (await openTunnel(request, proxy)));
    return await openPlain(proxy ? throughProxy(request, proxy) : request);
  } catch (error) {
    return failure(error);
  }
}

function openPlain(request: HttpRequest): Promise<StreamResult> {
  const { promise, resolve } = Promise.withResolvers<StreamResult>();
  const { timeoutMs } = request;
  const outgoing = http.request(optionsOf(request), (response) => {
    resolve({ kind: 'answer', status: response.statusCode ?? 0, headers: response.headers, body: response });
    response.on('close', () => clearTimeout(timer));
    response.on('end', () => clearTimeout(timer));
  });
  const timer =
    timeoutMs === undefined
      ? undefined
      : setTimeout(() => outgoing.destroy(new Error(`no response within ${timeoutMs} ms`)), timeoutMs);
  outgoing.on('error', (error) => {
    clearTimeout(timer);
    resolve(failure(error));
  });
  failOnUpgrade(outgoing).end(request.body);
  return promise;
}

function optionsOf(request: HttpRequest): http.RequestOptions {
  const { method, host, port, path, headers = {}, localAddress } = request;
  return {
    method,
    host,
    port,
    path,
    headers: canonicalHeaders(headers) as http.OutgoingHttpHeaders,
    agent: false,
    ...lenientParser,
    setHost: !('host' in headers),
    ...sourceOptions(localAddress),
  };
}

function dial(target: DialTarget): Promise<DialResult> {
  return send(target, '');
}

function listen(at: { readonly host: string; readonly port: number }, onText: (text: string) => void): Promise<Server> {
  const { promise, resolve, reject } = Promise.withResolvers<Server>();
  const server = createServer((socket) => {
    socket.on('data', (chunk) => onText(String(chunk)));
    socket.on('error', () => undefined);
  });
  const close = (): void => void server.close();
  server.once('error', reject);
  server.listen(at, () => resolve({ port: (server.address() as AddressInfo).port, close, end: close }));
  return promise;
}

/** Data in one direction can continue after the end of the other one. */
function relay(from: RelayEnd, to: RelayEnd, onError?: (message: string) => void): Promise<() => void> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const other = connect({ ...to, allowHalfOpen: true });
    const report = (error: Error): void => onError?.(failure(error).problem);
    other.once('error', report).once('connect', () => other.off('error', report));
    // Bun destroys the socket at once if the path does not exist, and `pipeline` would then throw.
    if (other.destroyed) return void other.on('error', () => socket.destroy());
    pipeline(socket, other, () => undefined);
    pipeline(other, socket, () => undefined);
  });
  return new Promise((resolve, reject) =>
    server.once('error', reject).listen(from, () => resolve(() => server.close())),
  );
}

function send({ host, port, timeoutMs, localAddress }: DialTarget, text: string): Promise<DialResult> {
  const { promise, resolve } = Promise.withResolvers<DialResult>();
  const socket = connect({ host, port, ...sourceOptions(localAddress) });
  const timer =
    timeoutMs === undefined
      ? undefined
      : setTimeout(() => resolve({ kind: 'failed', problem: `no connection within ${timeoutMs} ms` }), timeoutMs);
  socket.on('connect', () =>
    text === '' ? resolve({ kind: 'open' }) : socket.end(text, () => resolve({ kind: 'open' })),
  );
  socket.on('error', (error: NodeJS.ErrnoException) =>
    resolve(error.code === 'ECONNREFUSED' ? { kind: 'refused' } : failure(error)),
  );
  return promise.finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}

async function lookup(name: string): Promise<readonly string[]> {
  try {
    return (await lookupAll(name, { all: true, order: 'ipv4first' })).map(({ address }) => address);
  } catch {
    return [];
  }
}
