// Reads the body of an answer whose sender is not trusted to be brief.
import { StringDecoder } from 'node:string_decoder';
import { countPassedBytes } from '../node/garbage.ts';
import { readUpTo } from '../node/read-up-to.ts';

/** @throws RangeError if the body is longer than the limit */
export async function readText(response: AsyncIterable<Buffer>, maxBytes: number): Promise<string> {
  const chunks = await readUpTo(response, maxBytes);
  if (chunks === undefined) throw new RangeError(`the response is longer than ${maxBytes} bytes`);
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  countPassedBytes(length);
  return length > mostHeapBytes ? Buffer.concat(chunks).toString('utf8') : decodeInHeap(chunks);
}

/** Longer texts stay outside the heap, whose size is limited in servers. */
const mostHeapBytes = 16 * 2 ** 20;

/** Node stores the text of a buffer above 1 MB outside the heap. Only a full collection frees it there, so 60 MB of old pages would remain. */
function decodeInHeap(chunks: readonly Uint8Array[]): string {
  const decoder = new StringDecoder('utf8');
  return chunks.map((chunk) => decoder.write(chunk)).join('') + decoder.end();
}
