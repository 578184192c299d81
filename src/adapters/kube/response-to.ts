// Waits for the response to a request. A server or a load balancer can close a kept connection while a request is on its way.

import type { ClientRequest, IncomingMessage } from 'node:http';
import { failOnUpgrade } from '../node/fail-on-upgrade.ts';

/**
 * Repeats a GET whose kept connection was closed before the response. Each failure removes one kept connection, which limits the attempts.
 * `isOpen` is false after the client itself has closed its connections.
 */
export async function responseTo(
  send: () => ClientRequest,
  signal: AbortSignal,
  isOpen: () => boolean,
): Promise<IncomingMessage> {
  const sent = send();
  try {
    return await firstResponse(sent, signal);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    const wasClosed = sent.reusedSocket && (code === 'ECONNRESET' || code === 'EPIPE');
    if (wasClosed && sent.method === 'GET' && !signal.aborted && isOpen())
      return await responseTo(send, signal, isOpen);
    throw error;
  }
}

function firstResponse(sent: ClientRequest, signal: AbortSignal): Promise<IncomingMessage> {
  const { promise, resolve, reject } = Promise.withResolvers<IncomingMessage>();
  failOnUpgrade(sent)
    .on('error', reject)
    .on('response', (response) => {
      // An abort between two reads emits an error without another listener. The next read reports it.
      response.on('error', () => {});
      resolve(response);
    });
  const stop = (): void => {
    // Destroyed without an error, because a socket without a listener would throw it.
    sent.destroy();
    // A request that waits for the tunnel of a proxy has no socket, and emits no error.
    reject(signal.reason);
  };
  signal.addEventListener('abort', stop, { once: true });
  sent.on('close', () => signal.removeEventListener('abort', stop));
  if (signal.aborted) stop();
  return promise;
}
