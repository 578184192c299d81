// Closes connections whose input keeps the parser busy: bodies in tiny pieces, and empty lines between requests, which Node skips without end.
import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import type { Socket } from 'node:net';
import { maxBodyBytes } from './body.ts';

/** Enough for the headers of the next request. */
const spareBytes = 65_536;
const intervalMs = 100;

export function limitInput(server: Server, onCut: () => void): void {
  /** The most that each connection may have read before its next request. */
  const limits = new Map<Socket, number>();
  server.on('secureConnection', (socket) => {
    limits.set(socket, spareBytes);
    socket.on('close', () => limits.delete(socket));
  });
  server.on('request', (request: IncomingMessage) => {
    const { socket, headers } = request;
    limitPieces(request, onCut);
    const length = Number(headers['content-length'] ?? 2 * maxBodyBytes);
    if (limits.has(socket)) limits.set(socket, socket.bytesRead + length + spareBytes);
  });
  const timer = setInterval(() => {
    for (const [socket, limit] of limits) {
      if (socket.bytesRead <= limit) continue;
      onCut();
      socket.destroy();
    }
  }, intervalMs).unref();
  server.on('close', () => clearInterval(timer));
}

/** Shorter pieces use up the credit, and longer ones restore it. */
const leastBytes = 256;
const mostCredit = 64 * leastBytes;

/** Starts to read the body, so other readers must listen in the same turn. */
function limitPieces(request: IncomingMessage, onCut: () => void): void {
  let credit = mostCredit;
  request.on('data', ({ length }: Buffer) => {
    credit = Math.min(credit + length - leastBytes, mostCredit);
    if (credit >= 0 || request.socket.destroyed) return;
    onCut();
    request.socket.destroy();
  });
}
