// Splits the answer to a watch into its lines.
import type { IncomingMessage } from 'node:http';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as sleep } from 'node:timers/promises';

/** etcd stores at most 1.5 MiB per object, and API servers write `<` as six characters. */
const maxLineLength = 12 * 2 ** 20;

/**
 * @param take returns the pause before the next line, in milliseconds
 * @throws Error if a line is too long
 */
export async function readLines(response: IncomingMessage, take: (line: string) => number): Promise<void> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of response as AsyncIterable<Buffer>) {
    // Only the new text is searched. Otherwise a line of megabytes, which a tenant can write, would take seconds.
    const [first, ...others] = decoder.write(chunk).split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    if (rest.length > maxLineLength) throw new Error(`a line is longer than ${maxLineLength} characters`);
    for (const line of lines) {
      const pauseMs = line === '' ? 0 : take(line);
      if (pauseMs > 0) await sleep(pauseMs);
    }
  }
}
