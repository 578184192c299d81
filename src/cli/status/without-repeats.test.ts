import assert from 'node:assert/strict';
import { test } from 'node:test';
import { withoutRepeats } from './without-repeats.ts';

test('a message is printed again only after a poll without it', () => {
  const written: unknown[] = [];
  const next = withoutRepeats({ write: (data) => written.push(data) });
  for (const poll of [['a'], ['a', 'b'], ['b'], ['a', 'b']]) {
    const output = next();
    for (const message of poll) output.write(message);
  }
  assert.deepEqual(written, ['a', 'b', 'a']);
});
