// Splits the answer to a watch into its lines.
import type { IncomingMessage } from 'node:http';
import { StringDecoder } from 'node:string_decoder';
import { setTimeout as sleep } from 'node:timers/promises';

/** etcd stores at most 1.5 MiB per object, and API servers write `<` as six characters. */
const maxLineLength = 12 * 2 ** 20;

export interface LineReader {
  /** Returns the pause before the next line, in milliseconds. */
  readonly take: (line: string) => number;
  /** Called after a pause if more text is waiting. */
  readonly delayed?: ((pauseMs: number) => void) | undefined;
}

/** @throws Error if a line is too long */
export async function readLines(response: IncomingMessage, { take, delayed }: LineReader): Promise<void> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  for await (const chunk of response as AsyncIterable<Buffer>) {
    // Only the new text is searched. Otherwise a line of megabytes, which a tenant can write, would take seconds.
    const [first, ...others] = decoder.write(chunk).split('\n');
    const lines = [rest + first, ...others];
    rest = lines.pop() ?? '';
    if (rest.length > maxLineLength) throw new Error(`a line is longer than ${maxLineLength} characters`);
    for (const [index, line] of lines.entries()) {
      const pauseMs = line === '' ? 0 : take(line);
      if (pauseMs === 0) continue;
      await sleep(pauseMs);
      if (index < lines.length - 1 || rest !== '' || response.readableLength > 0) delayed?.(pauseMs);
    }
  }
}
