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
  socket.on('data', headersTo(passed)).on('end', close).on('error', close).on('close', close);
  return Object.assign(passed, { remoteAddress, remotePort });
}

function headersTo(passed: Duplex): (piece: Buffer) => void {
  const headOf = headReader();
  return (piece) => {
    const head = headOf(piece.toString('latin1'));
    if (head === undefined) passed.destroy();
    else if (head !== '') passed.push(head, 'latin1');
  };
}
