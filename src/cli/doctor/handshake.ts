// Connects to a webhook's server, and verifies its certificate with the rules of API servers (Go's crypto/x509).
import { type ConnectionOptions, connect } from 'node:tls';
import { goTrust } from '../../adapters/node/go-trust.ts';

const handshakeMs = 3000;

export interface Address {
  readonly host: string;
  readonly port: number;
}

type Shown =
  | { readonly kind: 'trusted' }
  | { readonly kind: 'refused'; readonly by: string; readonly reason: string }
  | { readonly kind: 'unreached'; readonly by: string; readonly reason: string };

/** Checks the chain up to the bundle, and the Service's name. */
export function handshake({
  host,
  port,
  ca,
  servername,
}: Address & { readonly ca: string; readonly servername: string }): Promise<Shown> {
  const by = `${host}:${port}`;
  const { promise, resolve } = Promise.withResolvers<Shown>();
  const options: ConnectionOptions = { host, port, ca, rejectUnauthorized: false, timeout: handshakeMs };
  const socket = connect({ ...options, ...goTrust(servername) }, () => {
    const { authorized, authorizationError: error } = socket;
    resolve(authorized ? { kind: 'trusted' } : { kind: 'refused', by: `what ${by} serves`, reason: String(error) });
    socket.destroy();
  });
  const giveUp = (reason: string): void => {
    resolve({ kind: 'unreached', by, reason });
    socket.destroy();
  };
  socket.on('timeout', () => giveUp('no answer'));
  socket.on('error', (error: NodeJS.ErrnoException) => giveUp(error.code ?? error.message));
  return promise;
}
