import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { readText } from './read-text.ts';

test('a character may be split between chunks', async () => {
  const chunks = Array.from(Buffer.from('5 €'), (byte) => Buffer.of(byte));
  assert.equal(await readText(Readable.from(chunks), 100), '5 €');
});
