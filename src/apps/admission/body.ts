// Reads and parses the body of a review within limits. A wrong content type or a declared length above the limit is
// rejected before the body is read.
import type { IncomingMessage } from 'node:http';
import { nestsBeyond } from '../../core/std/nesting.ts';
import type { MemoryBudget } from './memory-budget.ts';

interface Rejected {
  readonly kind: 'rejected';
  readonly status: 400 | 413 | 415;
  readonly message: string;
}

export type Body =
  | { readonly kind: 'text'; readonly text: string }
  | Rejected
  /** The client closed the connection. */
  | { readonly kind: 'aborted' };

export type Parsed = { readonly kind: 'value'; readonly value: unknown } | Rejected;

/** API servers accept objects of 3 MiB; escapes and the envelope may double that. */
export const maxBodyBytes = 7 * 2 ** 20;

/** What a piece of a body needs besides its bytes. A client can send each byte in a piece of its own. */
const pieceBytes = 1024;

export function readBody(request: IncomingMessage, memory: MemoryBudget): Promise<Body> {
  const type = (request.headers['content-type'] ?? '').split(';')[0]?.trim().toLowerCase();
  if (type !== 'application/json') return Promise.resolve(reject(415, 'the content type must be application/json'));
  if (Number(request.headers['content-length'] ?? 0) > maxBodyBytes) return Promise.resolve(tooLong);
  return collect(request, memory);
}

/** Removes its listeners at the end. They would keep the body in memory for as long as the client does not read the answer. */
function collect(request: IncomingMessage, memory: MemoryBudget): Promise<Body> {
  const { promise, resolve } = Promise.withResolvers<Body>();
  const pieces: Buffer[] = [];
  let length = 0;
  const take = (piece: Buffer): void => {
    length += piece.length;
    pieces.push(piece);
    memory.add(share, piece.length + pieceBytes);
    if (length > maxBodyBytes) end(tooLong);
  };
  const end = (body: Body): void => {
    request.off('data', take).off('end', finish).off('close', abort);
    pieces.length = 0;
    memory.release(share);
    resolve(body);
  };
  const finish = (): void => end(bodyOf(pieces));
  const abort = (): void => end({ kind: 'aborted' });
  const share = memory.open(() => {
    abort(); // Frees the pieces now, because the socket emits `close` only after other connections were read.
    request.socket.destroy();
  });
  request.on('data', take).on('end', finish).on('close', abort);
  return promise;
}

function bodyOf(pieces: readonly Buffer[]): Body {
  const [first] = pieces;
  if (first === undefined) return reject(400, 'the body is empty');
  return { kind: 'text', text: (pieces.length === 1 ? first : Buffer.concat(pieces)).toString('utf8') };
}

const tooLong: Rejected = { kind: 'rejected', status: 413, message: `the body is longer than ${maxBodyBytes} bytes` };

/** Objects of the API have about twenty levels. */
const maxLevels = 256;

/**
 * Large pods have some thousand fields, maps and lists. The parser needs 0.1 s for the largest allowed body, and reads one after
 * the other, so that many such bodies would delay all reviews.
 */
const maxNodes = 50_000;

/** The parser needs a few milliseconds for a shorter text, whatever it contains. */
const shortLength = 100_000;

/**
 * @param isRecursive for callers that walk the whole value. For others the levels of short texts are not checked,
 * because the check takes as long as the parser
 */
export function parseBody(text: string, isRecursive: boolean): Parsed {
  if ((isRecursive || text.length > shortLength) && nestsBeyond(text, maxLevels, maxNodes))
    return reject(400, `the body has more than ${maxLevels} levels, or more than ${maxNodes} values`);
  try {
    return { kind: 'value', value: JSON.parse(text) as unknown };
  } catch {
    return reject(400, 'the body is not valid JSON');
  }
}

function reject(status: 400 | 415, message: string): Rejected {
  return { kind: 'rejected', status, message };
}
