// A gRPC client over TCP (with or without TLS) or a unix socket. A channel has one connection, which the first call opens.
import { connect as connectHttp2 } from 'node:http2';
import { connect as connectTcp, isIPv6, type Socket } from 'node:net';
import { connect as connectTls, type TLSSocket } from 'node:tls';
import type { GrpcAnswer, GrpcChannel, GrpcClientCall, GrpcTarget, GrpcUnaryOptions } from '../../../ports/grpc.ts';
import { failure } from '../failure.ts';
import { goTrust } from '../go-trust.ts';
import { machineRoots } from '../machine-roots.ts';
import { slowLinks } from '../slow-links.ts';
import { type Connection, openCall } from './call.ts';
import { keepAlive } from './keep-alive.ts';
import { windowBytes } from './stream.ts';

export function connectGrpc(target: GrpcTarget): GrpcChannel {
  let connection: Connection | undefined;
  const open: GrpcChannel['open'] = (method, options = {}) => {
    if (connection === undefined || connection.session.destroyed || connection.session.closed)
      connection = openConnection(target);
    return openCall(connection, method, options);
  };
  return {
    open,
    unary: (method, message, options) => unary(open(method, options), message, options),
    close: () => connection?.close('the channel was closed'),
  };
}

async function unary(call: GrpcClientCall, message: Uint8Array, { maxBytes }: GrpcUnaryOptions): Promise<GrpcAnswer> {
  await call.send(message);
  call.closeSend();
  let answer: Uint8Array | undefined;
  for await (const each of call.messages(maxBytes)) answer = each;
  const status = await call.ended;
  if (status.code !== 'OK') return { kind: 'failed', status };
  if (answer === undefined)
    return { kind: 'failed', status: { code: 'INTERNAL', message: 'the response has no message' } };
  return { kind: 'answer', message: answer };
}

const settings = { enablePush: false, initialWindowSize: windowBytes };

function openConnection(target: GrpcTarget): Connection {
  const socket = socketTo(target);
  const authority = authorityOf(target);
  const scheme = target.tls === undefined ? 'http' : 'https';
  const session = connectHttp2(`${scheme}://localhost`, { createConnection: () => socket, settings });
  const received = { count: 0 };
  let cause: string | undefined;
  const close = (reason: string): void => {
    cause ??= reason;
    session.destroy();
    socket.destroy();
  };
  for (const part of [socket, session]) part.on('error', (error: Error) => close(failure(error).problem));
  session.on('goaway', () => session.close());
  const timeoutMessage = `no connection within ${target.connectTimeoutMs} ms`;
  const timer = setTimeout(() => close(timeoutMessage), target.connectTimeoutMs);
  session.on('close', () => clearTimeout(timer));
  session.on('connect', () => {
    clearTimeout(timer);
    if (session.destroyed) return;
    session.setLocalWindowSize(windowBytes);
    keepAlive(session, target.keepalive, close, received);
  });
  return { session, authority, scheme, received, close, closeReason: () => cause ?? 'the connection was closed' };
}

function socketTo({ at, tls }: GrpcTarget): Socket | TLSSocket {
  if (at.kind === 'unix') return connectTcp({ path: at.path });
  if (tls === undefined) return connectTcp({ host: at.host, port: at.port, ...slowLinks });
  return connectTls({
    host: at.host,
    port: at.port,
    ...slowLinks,
    ALPNProtocols: ['h2'],
    ca: tls.roots ?? machineRoots(),
    ...goTrust(tls.serverName ?? at.host),
    ...(tls.client === undefined ? {} : { cert: tls.client.chain, key: tls.client.key }),
    ...(tls.limits === undefined ? {} : { minVersion: 'TLSv1.2' as const, ...tls.limits }),
  });
}

/** As in Go's gRPC, the server name of TLS takes precedence. A proxy before the server may route by it. */
function authorityOf({ at, tls }: GrpcTarget): string {
  if (at.kind === 'unix') return 'localhost';
  const bracketed = (host: string): string => (isIPv6(host) ? `[${host}]` : host);
  return tls?.serverName === undefined ? `${bracketed(at.host)}:${at.port}` : bracketed(tls.serverName);
}
