import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { byteText } from './bytes.ts';
import { locate, locator, noNode } from './node.ts';
import { parseDocument } from './parse.ts';
import { newTape } from './tape.ts';

const text = 'a: &x {a: {a: 1, b: [{a: 2}]}, b: 3}\nb: [*x, {<<: *x, b: {b: 4}}]\n';

test('a locator finds the same nodes as `locate`, in any order of paths', () => {
  const tape = newTape();
  parseDocument(tape, byteText(text), 0, text.length);
  assert.notEqual(locate(tape, 0, ['b', '1', 'a', 'b', '0', 'a']), noNode);
  const paths = fc.array(fc.array(fc.constantFrom('a', 'b', '0', '1'), { maxLength: 5 }), {
    maxLength: 50,
    size: 'max',
  });
  fc.assert(
    fc.property(paths, (all) => {
      assert.deepEqual(
        all.map(locator(tape, 0)),
        all.map((path) => locate(tape, 0, path)),
      );
    }),
  );
});
