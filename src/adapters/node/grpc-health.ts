// Calls grpc.health.v1.Health/Check over a new connection. Request and response have one field each.

import { connect as connectHttp2 } from 'node:http2';
import { connect } from 'node:net';
import type { DialResult, DialTarget } from '../../ports/host.ts';
import { failure } from './failure.ts';
import { sourceOptions } from './source-options.ts';

type Health = DialResult | { readonly kind: 'not-serving' };

/** Requests a service's health; `open` means SERVING. */
export function grpcHealth(target: DialTarget, service: string): Promise<Health> {
  const { host, port, timeoutMs, localAddress } = target;
  const { promise, resolve } = Promise.withResolvers<Health>();
  const socket = connect({ host, port, ...sourceOptions(localAddress) });
  const failed = (error: Error): void => resolve(failure(error));
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => failed(new Error('time-out')), timeoutMs);
  socket.on('error', (error: NodeJS.ErrnoException) =>
    error.code === 'ECONNREFUSED' ? resolve({ kind: 'refused' }) : failed(error),
  );
  const session = connectHttp2(`http://${host.includes(':') ? `[${host}]` : host}:${port}`, {
    createConnection: () => socket,
  });
  session.on('error', failed);
  const stream = session.request({
    ':method': 'POST',
    ':path': '/grpc.health.v1.Health/Check',
    'content-type': 'application/grpc',
    te: 'trailers',
  });
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  stream.on('error', failed);
  stream.on('end', () => resolve(isServing(Buffer.concat(chunks)) ? { kind: 'open' } : { kind: 'not-serving' }));
  stream.end(request(service));
  return promise.finally(() => {
    clearTimeout(timer);
    session.destroy();
    socket.destroy();
  });
}

/** A gRPC frame (no compression, length) around field 1, the service's name. */
function request(service: string): Buffer {
  const name = Buffer.from(service);
  const message =
    name.length === 0 ? Buffer.alloc(0) : Buffer.concat([Buffer.from([0x0a, ...varint(name.length)]), name]);
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

function varint(value: number): number[] {
  return value < 128 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >>> 7)];
}

/** Whether field 1 (a varint) is 1, SERVING. After an error the response is empty. */
function isServing(frame: Buffer): boolean {
  return frame.length >= 7 && frame[5] === 0x08 && frame[6] === 1;
}
