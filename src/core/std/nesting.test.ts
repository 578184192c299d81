import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nestsBeyond } from './nesting.ts';

const rows: readonly (readonly [text: string, limit: number, beyond: boolean])[] = [
  ['', 1, false],
  ['{}', 0, true],
  ['{}', 1, false],
  ['[[]]', 1, true],
  ['[[],[],[]]', 2, false],
  ['{"a":{"b":[1]}}', 2, true],
  ['["[[[["]', 1, false],
  ['["\\"[[[[\\\\"]', 1, false],
  ['["\\\\",[[]]]', 2, true],
  ['"never ends [[', 0, false],
  [']]]][[', 1, false],
];
for (const [text, limit, beyond] of rows)
  test(`nesting of ${text} beyond ${limit}: ${beyond}`, () => assert.equal(nestsBeyond(text, limit), beyond));

test('the number of values is limited too', () => {
  assert.deepEqual([nestsBeyond('[{},"{,",{}]', 9, 5), nestsBeyond('[{},{},{}]', 9, 5)], [false, true]);
  assert.deepEqual([nestsBeyond('{"a":1,"b":2}', 9, 2), nestsBeyond('{"a":1,"b":2,"c":3}', 9, 2)], [false, true]);
});

test('a string of two million backslashes is read once', () =>
  assert.equal(nestsBeyond(`"${'\\'.repeat(2_000_000)}"[[`, 1), true));

test('numbers count more as keys, but not as values', () =>
  assert.deepEqual([nestsBeyond('{"34":{}}', 9, 5), nestsBeyond('{"a":"34","b":{}}', 9, 5)], [true, false]));

test('a key with an escape may be a number', () => assert.ok(nestsBeyond('{"\\u00334":{}}', 9, 5)));
