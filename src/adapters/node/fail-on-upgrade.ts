// Ends a request whose server answers "101 Switching Protocols". Node itself emits neither a response nor an error, and ignores later aborts.
import type { ClientRequest } from 'node:http';

/** Each request to an untrusted server needs this. Returns the same request, which then emits `error`. */
export function failOnUpgrade(request: ClientRequest): ClientRequest {
  return request.on('upgrade', (_response, socket) => {
    // Node has removed its own listener, and some streams emit an error when they are destroyed.
    socket.on('error', () => {}).destroy();
    request.emit('error', new Error('the server switched to another protocol'));
  });
}
