// Limits how long clients may keep a connection without finishing a request.
import type { Server } from 'node:https';

/** API servers close idle connections after 90 s. The server must not close them earlier, or it could cut off a request that was just sent. */
const idleMs = 120_000;

/** Options of Node's server. In a burst, API servers also open connections that they use only later, and Node counts that wait as part of a request. */
export const timeLimits = {
  handshakeTimeout: 5000,
  headersTimeout: idleMs,
  requestTimeout: idleMs,
  keepAliveTimeout: idleMs,
};

/** @param bodyMs from the headers to the end of the body. API servers wait 10 s at most, for an injector */
export function limitBodyTime(server: Server, bodyMs = 10_000): void {
  server.on('request', (request, response) => {
    const timer = setTimeout(() => {
      if (request.complete) return;
      if (!response.headersSent) request.socket.write('HTTP/1.1 408 Request Timeout\r\nconnection: close\r\n\r\n');
      request.socket.destroy();
    }, bodyMs).unref();
    request.on('close', () => clearTimeout(timer));
  });
}
