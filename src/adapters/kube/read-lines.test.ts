import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { readLines } from './read-lines.ts';

for (const [what, first, later, expected] of [
  ['nothing', 'a\n', '', 0],
  ['a line of the same chunk', 'a\nb\n', '', 1],
  ['the start of a line', 'a\nb', '', 1],
  ['a later chunk', 'a\n', 'b\n', 1],
] as const)
  test(`a pause for which ${what} waits is ${expected === 0 ? 'not ' : ''}reported`, async () => {
    const stream = new PassThrough();
    stream.write(first);
    const take = (line: string): number => {
      if (line === 'a') stream.end(later);
      return line === 'a' ? 1 : 0;
    };
    let count = 0;
    await readLines(stream as unknown as IncomingMessage, { take, delayed: () => void count++ });
    assert.equal(count, expected);
  });
