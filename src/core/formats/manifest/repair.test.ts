import assert from 'node:assert/strict';
import { test } from 'node:test';
import { repaired } from './repair.ts';

const joined = (text: string) => repaired(text, 'deficient indentation', text.length - 1);

test('a comment at the start of a line does not hide the line that is joined to it', () =>
  assert.equal(joined('x: [a\n# b\n]'), 'x: [a\n    ]'));

test('a line of many megabytes can be joined', () => {
  const line = `x: ["${'a'.repeat(12e6)}", ${'b'.repeat(12e6)}`;
  assert.ok(joined(`${line}\n]`) === `${line} ]`);
});
