// An HTTPS request over its own connection, with HTTP/2 if the server selects it in the TLS handshake. The certificate is verified only if
// the request asks for it: probes accept any certificate, as the kubelet does.

import { type OutgoingHttpHeaders, request as request1 } from 'node:http';
import {
  type ClientHttp2Stream,
  connect as connect2,
  type IncomingHttpHeaders,
  type IncomingHttpStatusHeader,
} from 'node:http2';
import { connect as connectTcp, type Socket, type TcpNetConnectOpts } from 'node:net';
import type { Duplex } from 'node:stream';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { canonicalHeaders } from '../../core/std/canonical-headers.ts';
import type { HttpRequest, StreamResult } from '../../ports/host.ts';
import { failOnUpgrade } from './fail-on-upgrade.ts';
import { failure } from './failure.ts';
import { goTrust } from './go-trust.ts';
import { machineRoots } from './machine-roots.ts';
import { sourceOptions } from './source-options.ts';
import { uncheckedTls } from './unchecked-tls/connect.ts';

interface Pending {
  readonly resolve: (opened: StreamResult) => void;
  readonly failed: (error: Error) => void;
  /** Closes the connection after the request. */
  readonly over: () => void;
}

/** Servers whose certificate Bun has rejected. Later probes skip Bun's handshake, because the application would log each failure. */
const rejected = new Set<string>();
const mostRejected = 100;

/** Resolves with status, headers and a stream of the body. `tunnel` is an open connection to the server. */
export async function openTls(request: HttpRequest, tunnel?: Socket): Promise<StreamResult> {
  if (request.verify === true || tunnel !== undefined) return await openUsual(request, tunnel);
  const [server, startedMs] = [`${request.host} ${request.port}`, performance.now()];
  if (!rejected.has(server)) {
    const result = await openUsual(request);
    if (result.kind === 'answer' || !result.problem.includes('KEY_USAGE_BIT_INCORRECT')) return result;
  }
  const timeoutMs = request.timeoutMs && Math.round(request.timeoutMs - (performance.now() - startedMs));
  const result = await openUnchecked({ ...request, timeoutMs });
  if (result.kind === 'failed') rejected.delete(server);
  else if (rejected.size < mostRejected) rejected.add(server);
  return result;
}

function openUsual(request: HttpRequest, tunnel?: Socket): Promise<StreamResult> {
  const socket = connect({ ...optionsOf(request), ...(tunnel && { socket: tunnel }) });
  const { promise, pending } = pendingOn(socket, request);
  socket.once('close', () => pending.failed(new Error('the server closed the connection')));
  socket.once('secureConnect', () => {
    try {
      (socket.alpnProtocol === 'h2' ? sendHttp2 : sendHttp1)(request, socket, pending);
    } catch (invalidHeader) {
      pending.failed(invalidHeader as Error);
    }
  });
  return promise;
}

/** HTTP/1.1 with a server whose certificate is not read at all. */
export function openUnchecked(request: HttpRequest): Promise<StreamResult> {
  const { host, port, localAddress } = request;
  const socket = connectTcp({ host, port, noDelay: true, ...sourceOptions(localAddress) });
  const { promise, pending } = pendingOn(socket, request);
  uncheckedTls(socket)
    .then((stream) => sendHttp1(request, stream.on('error', pending.failed), pending))
    .catch(pending.failed);
  return promise;
}

/** Fails after an error of the socket, or after the request's time-out. */
function pendingOn(socket: Socket, { timeoutMs }: HttpRequest) {
  const { promise, resolve } = Promise.withResolvers<StreamResult>();
  const onTimeout = (): void => void socket.destroy(new Error(`no response within ${timeoutMs} ms`));
  const timer = timeoutMs === undefined ? undefined : setTimeout(onTimeout, timeoutMs);
  const over = (): void => {
    clearTimeout(timer);
    socket.destroy();
  };
  const failed = (error: Error): void => {
    resolve(failure(error));
    over();
  };
  socket.on('error', failed);
  return { promise, pending: { resolve, failed, over } satisfies Pending };
}

function optionsOf({
  host,
  port,
  localAddress,
  http2,
  verify = false,
}: HttpRequest): ConnectionOptions & TcpNetConnectOpts {
  const versions = http2 === true ? ['h2', 'http/1.1'] : ['http/1.1'];
  const trust = verify ? { ca: machineRoots(), ...goTrust(host) } : {};
  const options = { host, port, rejectUnauthorized: verify, ...trust, ALPNProtocols: versions };
  return { ...options, ...sourceOptions(localAddress) };
}

function sendHttp1(
  { method, path, headers = {}, host, port, body }: HttpRequest,
  socket: Duplex,
  pending: Pending,
): void {
  const named = canonicalHeaders(headers) as OutgoingHttpHeaders;
  const options = { method, path, host, port, headers: named, setHost: !('host' in headers) };
  const outgoing = request1({ ...options, createConnection: () => socket }, (response) => {
    pending.resolve({ kind: 'answer', status: response.statusCode ?? 0, headers: response.headers, body: response });
    response.once('close', pending.over);
  });
  failOnUpgrade(outgoing).on('error', pending.failed);
  outgoing.end(body);
}

function sendHttp2(
  { method, path, headers = {}, host, port, body }: HttpRequest,
  socket: TLSSocket,
  pending: Pending,
): void {
  const { host: named, ...others } = headers;
  const origin = `${host.includes(':') ? `[${host}]` : host}:${port}`;
  const session = connect2(`https://${origin}`, { createConnection: () => socket });
  session.on('error', pending.failed);
  const authority = typeof named === 'string' ? named : origin;
  const stream: ClientHttp2Stream = session.request({
    ':method': method,
    ':path': path,
    ':authority': authority,
    ...(others as OutgoingHttpHeaders),
  });
  stream.on('error', pending.failed);
  stream.once('response', (answered: IncomingHttpHeaders & IncomingHttpStatusHeader) => {
    pending.resolve({ kind: 'answer', status: answered[':status'] ?? 0, headers: plain(answered), body: stream });
  });
  stream.once('close', () => {
    session.destroy();
    pending.over();
  });
  stream.end(body);
}

function plain(headers: IncomingHttpHeaders): IncomingHttpHeaders {
  return Object.fromEntries(Object.entries(headers).filter(([name]) => !name.startsWith(':')));
}
