import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readFirstValue, readYaml } from './read.ts';
import { type KnownText, readSimilar } from './similar.ts';

// The admission server reads annotations as YAML. In quadratic time, each of these rows would take an hour.
const [spaces, breaks] = [' '.repeat(2e6), '\n'.repeat(2e6)];
const rows: readonly (readonly [what: string, text: string, value: string])[] = [
  ['spaces in a quoted text of two lines', `"a${spaces}b \n c"`, `a${spaces}b c`],
  ['empty lines in a block', `|\n a${breaks} b\n\n`, `a${breaks}b\n`],
];
for (const [what, text, value] of rows)
  test(`millions of ${what} do not block the program`, () => assert.ok(readYaml(text) === value));

test('tabs may indent JSON, but not a block', () => {
  const value = { a: { b: [1, 'c'] } };
  assert.deepEqual(readYaml(JSON.stringify(value, null, '\t')), value);
  assert.throws(() => readYaml('a:\n\tb: 1'), /cannot start any token/);
});

for (const text of ['{"a": 1} }', '{"a": 1},', '{"a": 1}\n{"b": 2}', '  a: 1\nb: 2'])
  test(`only readFirstValue ignores the rest of ${JSON.stringify(text)}`, () => {
    assert.deepEqual(readFirstValue(text), { a: 1 });
    assert.throws(() => readYaml(text));
  });

for (const [what, textWith] of [
  ['flow mappings', (count: number) => `[${'{1023},'.repeat(count)}]`],
  ['pairs', (count: number) => `[${'1023: 1,'.repeat(count)}]`],
  ['block mappings', (count: number) => '- "1023": 1\n'.repeat(count)],
  ['aliases', (count: number) => `- &a {0x3ff}\n${'- *a\n'.repeat(count)}`],
] as const)
  test(`few keys of ${what} may be numbers, because each needs much memory`, () => {
    assert.match(JSON.stringify(readYaml(textWith(100))), /^\[\{"1023":/);
    assert.throws(() => readYaml(textWith(201)), /too many keys are numbers|aliases repeat/);
  });

test('the limit for keys that are numbers applies to all changes of a known text together', () => {
  const known: KnownText[] = [];
  const textWith = (value: string): string => `a: ${value}\nb: ${value}\n`;
  readSimilar(textWith('1'), known);
  assert.throws(() => readSimilar(textWith(`[${'{1023},'.repeat(150)}]`), known), /too many keys are numbers/);
});
