// Detects dead connections with HTTP/2 pings.
import type { ClientHttp2Session } from 'node:http2';
import type { GrpcTarget } from '../../../ports/grpc.ts';

/** The part of an HTTP/2 session that pings need. */
export interface PingSession extends Pick<ClientHttp2Session, 'destroyed'> {
  readonly ping: (onAnswer: () => void) => boolean;
  readonly on: (event: 'close', listener: () => void) => unknown;
}

/**
 * Sends pings until the session closes. Calls `onLost` if a ping is not answered in time, and no data have arrived meanwhile.
 * On a slow link the answer waits behind them.
 */
export function keepAlive(
  session: PingSession,
  keepalive: GrpcTarget['keepalive'],
  onLost: (reason: string) => void,
  received: { readonly count: number },
): void {
  if (keepalive === undefined) return;
  const { everyMs, timeoutMs } = keepalive;
  const timer = setInterval(() => {
    if (session.destroyed) return; // a ping would throw; the `close` event follows later
    const before = received.count;
    const timeout = setTimeout(() => {
      if (received.count === before) onLost(`no answer to a ping within ${timeoutMs} ms`);
    }, timeoutMs);
    if (!session.ping(() => clearTimeout(timeout))) clearTimeout(timeout);
  }, everyMs);
  timer.unref();
  session.on('close', () => clearInterval(timer));
}
