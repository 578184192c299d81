// Closes connections whose input keeps the parser busy: bodies in tiny pieces, and empty lines, which Node skips without end. Node also
// parses all that it has read after a connection was closed, which can be 2,000 requests. So the parser gets its input in slices.
import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import { maxBodyBytes } from './body.ts';

/** What a connection may send before its next request. */
interface Allowance {
  /** The rest of a body with a declared length, which needs no slices. */
  bodyBytes: number;
  otherBytes: number;
  /** Counts the requests, because the end of one can be reported after the start of the next. */
  requests: number;
}

const sliceBytes = 512;
/** Twice Node's limit for headers. */
const headerBytes = 32_768;
/** The sizes and line ends of chunks may add this share to a body. Tiny chunks add more. They cannot be counted, because Node joins them. */
const framingShare = 1 / 32;
/** What a body in chunks may send at first. Node parses some of it before the first `data` event. */
const firstChunkedBytes = 4 * headerBytes;

export function limitInput(server: Server, onCut: () => void): void {
  const allowances = new WeakMap<Socket, Allowance>();
  const cut = (socket: Socket): void => {
    if (!socket.destroyed) onCut();
    socket.destroy();
  };
  server.on('secureConnection', (socket) => {
    const allowance = { bodyBytes: 0, otherBytes: headerBytes, requests: 0 };
    allowances.set(socket, allowance);
    parseInSlices(socket, allowance, cut);
  });
  server.on('request', (request: IncomingMessage) => {
    const allowance = allowances.get(request.socket);
    if (allowance !== undefined) allowBody(request, allowance);
    limitPieces(request, cut);
  });
}

function allowBody(request: IncomingMessage, allowance: Allowance): void {
  const { 'content-length': length = 0, 'transfer-encoding': encoding } = request.headers;
  const number = ++allowance.requests;
  allowance.bodyBytes = Number(length);
  allowance.otherBytes = encoding === undefined ? headerBytes : firstChunkedBytes;
  request.on('end', () => {
    if (allowance.requests === number) allowance.otherBytes = headerBytes;
  });
  if (encoding === undefined) return;
  let receivedBytes = 0;
  request.on('data', (piece: Buffer) => {
    receivedBytes += piece.length;
    if (receivedBytes <= 2 * maxBodyBytes && allowance.requests === number)
      allowance.otherBytes += piece.length * (1 + framingShare);
  });
}

/** With a second listener for `data`, the HTTP server no longer reads the socket itself, but relies on its own listener. */
function parseInSlices(socket: Socket, allowance: Allowance, cut: (socket: Socket) => void): void {
  const [parse] = socket.listeners('data') as [(slice: Buffer) => void];
  socket.off('data', parse).on('data', (piece: Buffer) => {
    for (let rest = piece; rest.length > 0 && !socket.destroyed;) {
      if (socket.isPaused()) return socket.unshift(rest);
      const slice = rest.subarray(0, Math.max(sliceBytes, allowance.bodyBytes));
      allowance[allowance.bodyBytes > 0 ? 'bodyBytes' : 'otherBytes'] -= slice.length;
      if (allowance.otherBytes < 0) return cut(socket);
      rest = rest.subarray(slice.length);
      parse(slice);
    }
  });
}

/** Shorter pieces use up the credit, and longer ones restore it. */
const leastBytes = 256;
const mostCredit = 64 * leastBytes;

/** Starts to read the body, so other readers must listen in the same turn. */
function limitPieces(request: IncomingMessage, cut: (socket: Socket) => void): void {
  let credit = mostCredit;
  request.on('data', ({ length }: Buffer) => {
    credit = Math.min(credit + length - leastBytes, mostCredit);
    if (credit < 0) cut(request.socket);
  });
}
