// An HTTPS request over its own connection, with HTTP/2 if the server selects it in the TLS handshake. The certificate is verified only if
// the request asks for it: probes accept any certificate, as the kubelet does.

import { type OutgoingHttpHeaders, request as request1 } from 'node:http';
import {
  type ClientHttp2Stream,
  connect as connect2,
  type IncomingHttpHeaders,
  type IncomingHttpStatusHeader,
} from 'node:http2';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import type { HttpRequest, StreamResult } from '../../ports/host.ts';
import { goTrust } from './go-trust.ts';
import { machineRoots } from './machine-roots.ts';
import { sourceOptions } from './source-options.ts';

interface Pending {
  readonly resolve: (opened: StreamResult) => void;
  readonly failed: (error: Error) => void;
  /** Closes the connection after the request. */
  readonly over: () => void;
}

/** Resolves with status, headers and a stream of the body. `tunnel` is an open connection to the server. */
export function openTls(request: HttpRequest, tunnel?: Socket): Promise<StreamResult> {
  const { timeoutMs } = request;
  const { promise, resolve } = Promise.withResolvers<StreamResult>();
  const socket = connect({ ...optionsOf(request), ...(tunnel && { socket: tunnel }) });
  const onTimeout = (): void => void socket.destroy(new Error(`no response within ${timeoutMs} ms`));
  const timer = timeoutMs === undefined ? undefined : setTimeout(onTimeout, timeoutMs);
  const over = (): void => {
    clearTimeout(timer);
    socket.destroy();
  };
  const failed = (error: Error): void => {
    resolve({ kind: 'failed', problem: error.message });
    over();
  };
  socket.on('error', failed);
  socket.once('close', () => failed(new Error('the server closed the connection')));
  socket.once('secureConnect', () => {
    const send = socket.alpnProtocol === 'h2' ? sendHttp2 : sendHttp1;
    send(request, socket, { resolve, failed, over });
  });
  return promise;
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
  socket: TLSSocket,
  pending: Pending,
): void {
  const options = { method, path, host, port, headers: headers as OutgoingHttpHeaders, setHost: !('host' in headers) };
  const outgoing = request1({ ...options, createConnection: () => socket }, (response) => {
    pending.resolve({ kind: 'answer', status: response.statusCode ?? 0, headers: response.headers, body: response });
    response.once('close', pending.over);
  });
  outgoing.on('error', pending.failed);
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
