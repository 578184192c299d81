import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { byteText } from './bytes.ts';
import { parseComplete } from './complete.ts';
import { parseFast } from './fast.ts';
import { findForbidden } from './forbidden.ts';
import { newTape, resetTape, sameTape } from './tape.ts';

/** Pieces of YAML that are combined at random, so that most texts are invalid. */
const pieces = [
  'a',
  'b: ',
  'c:',
  '- ',
  '-',
  ': ',
  '"x"',
  "'y'",
  '{',
  '}',
  '[',
  ']',
  ',',
  '#z',
  ' # z',
  '|',
  '>-',
  '|2',
  '\n',
  '\n',
  '\n  ',
  '\n    ',
  ' ',
  '\r\n',
  '\r',
  '\t',
  '&q ',
  '*q',
  '!t ',
  '? ',
  '<<: ',
  '"',
  "'",
  '\\',
  'null',
  '1',
  '{{',
  '...',
  '---x',
  '%',
  '\x01',
  '\x7f',
] as const;

/** Lines that the shortcut of the fast parser reads, and lines that nearly are such lines. */
const line = fc
  .tuple(
    fc.constantFrom('', '', '  ', '  ', '    '),
    fc.constantFrom('', '', '', '- ', '-  '),
    fc.constantFrom('a:', 'a:', 'b: c', 'd: "e"', 'f: ', 'g: h i', 'j', '', '# k', 'l: &m', 'n: *m', 'o: "p', 'q:r'),
    fc.constantFrom('\n', '\n', '\n', '\n', '\r\n', '\t\n'),
  )
  .map((parts) => parts.join(''));

const rows = [
  ['texts', fc.array(fc.constantFrom(...pieces), { maxLength: 14 })],
  ['lines', fc.array(line, { minLength: 2, maxLength: 5 })],
] as const;
for (const [name, texts] of rows)
  test(`the complete parser writes the same tape for all ${name} that the fast parser accepts`, async () => {
    let accepted = 0;
    await fc.assert(
      fc.property(texts, (parts: readonly string[]) => {
        const source = byteText(parts.join(''));
        const [one, two] = [newTape(), newTape()];
        resetTape(one, source);
        if (!parseFast(one, 0, source.text.length)) return;
        accepted++;
        assert.equal(findForbidden(source.bytes, 0, source.text.length), -1, JSON.stringify(source.text));
        resetTape(two, source);
        assert.equal(parseComplete(two, 0, source.text.length), undefined, JSON.stringify(source.text));
        assert.ok(sameTape(one, two), JSON.stringify(source.text));
      }),
      { numRuns: 4000 },
    );
    assert.ok(accepted > 100, `${accepted}`);
  });
