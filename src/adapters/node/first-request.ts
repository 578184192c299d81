// Passes only the headers of a connection's first request to an HTTP server, so that hostile clients cannot delay the kubelet's probes.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { headReader } from '../../core/std/request-head.ts';

/** The connection closes when the answer is written. */
export function firstRequestOf(socket: Socket): Duplex {
  const { remoteAddress, remotePort } = socket;
  const passed = new Duplex({
    read: () => {},
    write: (piece, _, done) => void socket.write(piece, done),
    final: () => void socket.end(() => socket.destroy()),
    destroy: (error, done) => {
      socket.destroy();
      done(error);
    },
  });
  const close = (): void => void passed.destroy();
  const headOf = headReader();
  socket.on('end', close).on('error', close).on('close', close);
  socket.on('data', (piece: Buffer) => {
    const head = headOf(piece.toString('latin1'));
    if (head === undefined) return close();
    if (head === '') return;
    // Clients such as netcat end their side before the answer.
    socket.off('end', close);
    passed.push(head, 'latin1');
  });
  return Object.assign(passed, { remoteAddress, remotePort });
}
