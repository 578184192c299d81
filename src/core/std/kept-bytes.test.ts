import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keptBytes } from './kept-bytes.ts';

test('keys, texts and a fixed size for each field count', () => {
  assert.equal(keptBytes({ ab: 'cde', f: [1, null] }), 4 * 64 + 'abcdef01'.length);
});

test('deep values do not overflow the stack', () => {
  const levels = 100_000;
  assert.equal(keptBytes(JSON.parse(`${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`)), levels * 65);
});

test('a text with a character beyond Latin-1 counts twice', () => {
  assert.deepEqual(['äbc', 'ābc'].map(keptBytes), [3, 6]);
});
