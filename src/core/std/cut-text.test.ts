import assert from 'node:assert/strict';
import { test } from 'node:test';
import { cutText } from './cut-text.ts';

for (const [text, length, expected] of [
  ['abc', 3, 'abc'],
  ['abc', 2, 'ab'],
  ['a😀b', 2, 'a'],
  ['a😀b', 3, 'a😀'],
] as const)
  test(`the first ${length} code units of ${text} are ${expected}`, () => {
    assert.equal(cutText(text, length), expected);
  });
