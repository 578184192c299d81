// Passes only the headers of a connection's first request to an HTTP server. The server parses all that it gets, so that a few clients
// could block it for seconds with tiny chunks, empty lines or further requests. The kubelet's probes would then time out.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';

/** A connection that sends more closes. It is Node's limit for headers. */
const maxBytes = 16_384;
/** Each piece costs a call of the parser. Clients send their headers in a few packets. */
const maxPieces = 32;
const endOfHeaders = '\r\n\r\n';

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
  let [bytes, pieces] = [0, 0];
  /** The last characters of the headers so far; undefined after their end. */
  let last: string | undefined = '';
  return (piece) => {
    bytes += piece.length;
    if (bytes > maxBytes || ++pieces > maxPieces) return void passed.destroy();
    if (last === undefined) return;
    const text: string = last + piece.toString('latin1');
    const end = text.indexOf(endOfHeaders);
    passed.push(end === -1 ? piece : piece.subarray(0, end + endOfHeaders.length - last.length));
    last = end === -1 ? text.slice(1 - endOfHeaders.length) : undefined;
  };
}
