// The status server's listener, on all IPv6 and IPv4 addresses, or only on IPv4 if the machine has no IPv6.
import {
  createServer,
  type IncomingMessage,
  type Server as NodeServer,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import {
  type AddressInfo,
  createServer as createTcpServer,
  type ListenOptions,
  type Server as TcpServer,
} from 'node:net';
import { type Duplex, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createGzip, createZstdCompress } from 'node:zlib';
import { limitConnections } from '../../core/std/limit-connections.ts';
import type { RequestHandler, Server, ServerRequest } from '../../ports/host.ts';
import { delayFloods } from './delay-floods.ts';
import { firstRequestOf } from './first-request.ts';
import { processUsage } from './usage.ts';

/** Limits for slow clients, because each connection uses memory of the application's pod. */
const longestRequestMs = 10_000;
const longestAnswerMs = 60_000;
/** A connection uses up to 50 KB. */
const maxConnections = 4000;
/** Without its limit, Envoy forwards up to 1,024 requests at once from its health port. With Node's 511, the kernel would drop the kubelet's connection. */
const backlog = 4096;

/**
 * Listens on a port of all addresses; port 0 selects a free one. Each connection gets one answer. Rejects if the port is in use.
 * @param options.isShared other programs may listen on the port too
 */
export async function serve(
  port: number,
  answer: RequestHandler,
  { isShared = false, mostConnections = maxConnections } = {},
): Promise<Server> {
  const server = createServer(delayFloods(handlerOf(answer)));
  // Leaves half of the file descriptors for the responses.
  limitConnections(server, Math.min(mostConnections, Math.floor(processUsage().maxOpenFiles / 2)));
  server.on('clientError', (_, socket) => rejectMalformed(socket));
  const deadlines = new Map<Duplex, NodeJS.Timeout>();
  const listener = acceptFor(server, deadlines);
  await listenEverywhere(listener, { port, reusePort: isShared, backlog });
  return {
    port: (listener.address() as AddressInfo).port,
    close: () => listener.close(),
    end: () => {
      listener.close();
      for (const connection of deadlines.keys()) connection.destroy();
    },
  };
}

/** Unlike an HTTP server, a TCP server keeps connections whose request has not arrived when it closes. */
function acceptFor(server: NodeServer, deadlines: Map<Duplex, NodeJS.Timeout>): TcpServer {
  // A hook of the application may take as long as the pod's grace period.
  server.on('request', ({ socket }) => clearTimeout(deadlines.get(socket)));
  return createTcpServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    const connection = firstRequestOf(socket);
    const deadline = setTimeout(() => connection.destroy(), longestRequestMs);
    deadlines.set(connection, deadline.unref());
    connection.once('close', () => {
      clearTimeout(deadline);
      deadlines.delete(connection);
    });
    server.emit('connection', connection);
  });
}

async function listenEverywhere(server: TcpServer, at: ListenOptions): Promise<void> {
  await listen(server, { ...at, host: '::' }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EAFNOSUPPORT' && error.code !== 'EADDRNOTAVAIL') throw error;
    return listen(server, { ...at, host: '0.0.0.0' });
  });
  // Without free file descriptors a connection is lost, but the server continues.
  server.on('error', () => undefined);
}

function handlerOf(answer: RequestHandler): RequestListener {
  return (request, response) => {
    response.setHeader('connection', 'close');
    reply(answer, request, response).catch(() => response.destroy());
  };
}

/** Answers a request that is not valid HTTP, if the socket is still writable. */
function rejectMalformed(socket: Duplex): void {
  if (socket.writable) socket.end('HTTP/1.1 400 Bad Request\r\nConnection: close\r\nContent-Length: 0\r\n\r\n');
  else socket.destroy();
}

function listen(server: TcpServer, at: ListenOptions): Promise<void> {
  const { promise, resolve, reject } = Promise.withResolvers<void>();
  server.once('error', reject);
  server.listen(at, () => {
    server.off('error', reject);
    resolve();
  });
  return promise;
}

async function reply(answer: RequestHandler, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { status, headers = {}, body, afterwards } = await answer(requestOf(request));
  const isText = typeof body === 'string' || body instanceof Uint8Array;
  if (isText && body.length < smallBytes) {
    // Nearly all responses are small answers to probes, so they do without a stream.
    response.writeHead(status, headers);
    response.end(body, afterwards);
    return;
  }
  const coding = request.method === 'HEAD' ? undefined : codingOf(request.headers['accept-encoding'] ?? '');
  const coded = coding === undefined ? {} : { 'content-encoding': coding };
  response.writeHead(status, { ...headers, vary: 'accept-encoding', ...coded });
  const source = Readable.from(isText ? [Buffer.from(body)] : body, { objectMode: false });
  const end = { signal: AbortSignal.timeout(longestAnswerMs) };
  const sent =
    coding === undefined ? pipeline(source, response, end) : pipeline(source, compressor[coding](), response, end);
  // If the client has already left, `pipeline` rejects without closing the source, which can hold a connection to the application.
  await sent.finally(() => source.destroy()).finally(afterwards);
}

/** Smaller responses are not compressed. */
const smallBytes = 1024;

const compressor = {
  zstd: () => createZstdCompress({ params: { [constants.ZSTD_c_compressionLevel]: 1 } }),
  gzip: () => createGzip(),
} as const;

type Coding = keyof typeof compressor;

/** The supported encoding with the highest weight in Accept-Encoding; zstd if both have the same. */
export function codingOf(accepted: string): Coding | undefined {
  const weights = new Map(
    accepted.split(',').map((word) => {
      const [name = '', ...parameters] = word.split(';').map((part) => part.trim().toLowerCase());
      const weight = parameters.find((part) => part.startsWith('q='))?.slice('q='.length) ?? '1';
      return [name, Number(weight) || 0] as const;
    }),
  );
  const [zstd = 0, gzip = 0] = [weights.get('zstd'), weights.get('gzip')];
  if (zstd <= 0 && gzip <= 0) return undefined;
  return zstd >= gzip ? 'zstd' : 'gzip';
}

function requestOf(request: IncomingMessage): ServerRequest {
  const url = request.url ?? '/';
  const at = url.indexOf('?');
  return {
    method: request.method ?? 'GET',
    path: at === -1 ? url : url.slice(0, at),
    query: at === -1 ? '' : url.slice(at + 1),
    headers: request.headers,
    remoteAddress: (request.socket.remoteAddress ?? '').replace(/^::ffff:/, ''),
  };
}
