// Answers one HTTP request of a connection by its path, and closes the connection. It reads nothing after the headers.
import { STATUS_CODES } from 'node:http';
import type { Socket } from 'node:net';
import { headReader } from '../../core/std/request-head.ts';

export interface Answer {
  readonly status: number;
  readonly text: string;
  readonly type?: string;
}

/** Prometheus waits 10 s by default. */
const longestMs = 10_000;

export function answerOnce(socket: Socket, answer: (path: string) => Promise<Answer>): void {
  const close = (): void => void socket.destroy();
  const deadline = setTimeout(close, longestMs);
  socket.on('error', close).once('close', () => clearTimeout(deadline));
  const headOf = headReader();
  const take = (piece: Buffer): void => {
    const head = headOf(piece.toString('latin1'));
    if (head === undefined) return close();
    if (head === '') return;
    socket.off('data', take).off('end', close).pause();
    const [, method, path = ''] = /^([A-Z]+) ([^ ?]*)/.exec(head) ?? [];
    answer(path).then((answered) => socket.end(responseText(answered, method), close), close);
  };
  socket.on('data', take).on('end', close);
}

function responseText(
  { status, text, type = 'text/plain; charset=utf-8' }: Answer,
  method: string | undefined,
): string {
  const headers = `content-type: ${type}\r\ncontent-length: ${Buffer.byteLength(text)}\r\nconnection: close`;
  return `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\n${headers}\r\n\r\n${method === 'HEAD' ? '' : text}`;
}
