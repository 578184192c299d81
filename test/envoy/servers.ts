// HTTP servers in the process of the test, as the application and as other services. The path sets the duration of a
// request (`/ms/50`). They close as applications do after SIGTERM: they accept no new connections, and finish running
// requests.
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import type { TestContext } from 'node:test';

export interface AppServer {
  /** Stops listening, finishes running requests, and resolves when the last connection is closed. */
  readonly close: () => Promise<void>;
  readonly upgraded: readonly Duplex[];
}

/**
 * An application on loopback. `/stream` sends a byte every 50 ms without end. After an upgrade it returns all data to
 * the client.
 */
export async function startApp(t: Pick<TestContext, 'after'>, port: number): Promise<AppServer> {
  const upgraded: Duplex[] = [];
  const server = createServer(answer);
  server.keepAliveTimeout = 60_000;
  server.on('upgrade', (_request, socket: Duplex) => {
    socket.write('HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
    socket.on('data', (chunk: Buffer) => socket.write(chunk));
    socket.on('error', () => undefined);
    upgraded.push(socket);
  });
  await new Promise<void>((resolve) => server.listen(port, '127.0.0.1', resolve));
  t.after(() => {
    server.close();
    server.closeAllConnections();
    for (const socket of upgraded) socket.destroy();
  });
  return { upgraded, close: () => closed(server) };
}

/** The size of `/large`: more than the kernel buffers. */
export const largeBytes = 16 * 2 ** 20;

function answer(request: IncomingMessage, response: ServerResponse): void {
  const ms = Number(/^\/ms\/(\d+)/.exec(request.url ?? '')?.[1] ?? 0);
  if (request.url === '/large') return void response.end(Buffer.alloc(largeBytes));
  if (request.url !== '/stream') return void setTimeout(() => response.end('done'), ms);
  const timer = setInterval(() => response.write('.'), 50);
  response.on('close', () => clearInterval(timer));
}

/** Closes idle connections at once, and others after their response. */
function closed(server: Server): Promise<void> {
  return new Promise((resolve) => {
    server.close(() => resolve());
    server.closeIdleConnections();
  });
}
