// A client's call: its stream, deadline and status. Every call ends with a status, also if the connection is lost. If the server sent a
// status, the call ends with it, even if the call was cancelled before its stream closed.
import { type ClientHttp2Session, type ClientHttp2Stream, constants, type IncomingHttpHeaders } from 'node:http2';
import type { GrpcClientCall, GrpcOptions, GrpcStatus } from '../../../ports/grpc.ts';
import { statusIn, statusOfHttp, statusOfReset } from './status.ts';
import { directionsOf } from './stream.ts';

export interface Connection {
  readonly session: ClientHttp2Session;
  readonly authority: string;
  readonly scheme: string;
  /** Grows whenever data arrive. */
  readonly received: { count: number };
  /** Closes the connection. Its calls end with UNAVAILABLE and this reason. */
  readonly close: (reason: string) => void;
  readonly closeReason: () => string;
}

export function openCall(connection: Connection, method: string, options: GrpcOptions): GrpcClientCall {
  const { timeoutMs } = options;
  const stream = requestOf(connection, method, options);
  stream.on('readable', () => connection.received.count++);
  let clientStatus: GrpcStatus | undefined;
  const end = (status: GrpcStatus): void => {
    clientStatus ??= status;
    stream.close(constants.NGHTTP2_CANCEL);
  };
  const timedOut: GrpcStatus = { code: 'DEADLINE_EXCEEDED', message: `the call took longer than ${timeoutMs} ms` };
  const timer = timeoutMs === undefined ? undefined : setTimeout(() => end(timedOut), timeoutMs);
  const ended = endOf(stream, connection, () => clientStatus).finally(() => clearTimeout(timer));
  return {
    ...directionsOf(stream, end),
    ended,
    closeSend: () => stream.end(),
    cancel: () => end({ code: 'CANCELLED', message: 'cancelled by the client' }),
  };
}

function requestOf(
  { session, scheme, authority }: Connection,
  method: string,
  options: GrpcOptions,
): ClientHttp2Stream {
  const { metadata = {}, timeoutMs } = options;
  checkMetadata(metadata);
  return session.request({
    ':method': 'POST',
    ':path': method,
    ':scheme': scheme,
    ':authority': authority,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...(timeoutMs === undefined ? {} : { 'grpc-timeout': `${Math.max(1, Math.floor(timeoutMs))}m` }),
    ...metadata,
  });
}

/** Rejects invalid metadata, such as a token with a line break. Node would throw an unclear error, and Bun would close the connection. */
function checkMetadata(metadata: Readonly<Record<string, string>>): void {
  const name = Object.keys(metadata).find((each) => !/^[\x20-\x7e]*$/.test(metadata[each] ?? ''));
  if (name !== undefined)
    throw new Error(`the metadata "${name}" contains characters that HTTP headers cannot contain`);
}

function endOf(
  stream: ClientHttp2Stream,
  { session, closeReason }: Connection,
  clientStatus: () => GrpcStatus | undefined,
): Promise<GrpcStatus> {
  const { promise, resolve } = Promise.withResolvers<GrpcStatus>();
  let received: GrpcStatus | undefined;
  let http = 200;
  const readHeaders = (headers: IncomingHttpHeaders): void => {
    http = Number(headers[':status'] ?? http);
    received ??= statusIn(headers);
    if (received !== undefined) stream.end(); // the server reads no further messages
  };
  stream.on('response', readHeaders);
  stream.on('trailers', readHeaders);
  stream.on('error', () => undefined); // the `close` event follows
  stream.on('end', () => stream.end());
  stream.on('close', () => {
    const lost = session.destroyed ? ({ code: 'UNAVAILABLE', message: closeReason() } as const) : undefined;
    // The error page of a load balancer is not a message, so the client's error about it would mislead.
    const page = received === undefined && http !== 200 ? statusOfHttp(http) : undefined;
    resolve(page ?? finalStatus(clientStatus(), received) ?? lost ?? statusOfReset(stream.rstCode));
  });
  return promise;
}

/**
 * The client's error takes precedence over the server's status. After a cancellation it does not, because the call may
 * have ended before.
 */
function finalStatus(client: GrpcStatus | undefined, server: GrpcStatus | undefined): GrpcStatus | undefined {
  return client?.code === 'CANCELLED' ? (server ?? client) : (client ?? server);
}
