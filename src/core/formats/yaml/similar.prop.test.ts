// `readSimilar` gives the same value or error as `readYaml`, whatever it has read before.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { type KnownText, readSimilar, readYaml } from './index.ts';

const scalars = fc.constantFrom(
  '1',
  'a b',
  'a',
  '"q"',
  '"q',
  "'s'",
  '|',
  '|-',
  '>',
  '{x: 1}',
  '{x: 1',
  '[y]',
  '&a 1',
  '*a',
  '#c',
  'a #c',
  '',
  '.nan',
  '- x',
  '-- x',
  '-',
  'a: b',
  '<<: {k: 2}',
  '\ta',
  'a\n  b',
  '|\n      b',
  '1 \r',
);
const contents = fc.oneof(
  scalars,
  fc.tuple(fc.constantFrom('k', 'l', '<<', '"k"', '__proto__'), scalars).map(([key, value]) => `${key}: ${value}`),
);
const starts = fc.tuple(fc.nat(3), fc.constantFrom('- ', '- - ', '', '-', 'k: ', 'l: ', 'm:', '- n: '));
const lines = fc.oneof(
  { weight: 6, arbitrary: fc.tuple(starts, contents, contents) },
  {
    weight: 1,
    arbitrary: fc.constantFrom('', '---', '...', '\t', '# c', ' \r').map((text) => [[0, ''], text, text] as const),
  },
);
/** Two texts whose lines begin in the same way. */
const pairs = fc
  .array(lines, { maxLength: 8 })
  .map((all) =>
    [1, 2].map((version) =>
      [
        'list:',
        ...all.map(([[depth, start], ...texts]) => `${'  '.repeat(depth)}${start}${texts[version - 1]}`),
        '',
      ].join('\n'),
    ),
  );

test('texts that were read before do not change results', async () => {
  const known: KnownText[] = [];
  await fc.assert(
    fc.property(pairs, (texts) => {
      for (const text of [...texts, ...texts])
        assert.deepEqual(
          outcome(() => readSimilar(text, known)),
          outcome(() => readYaml(text)),
        );
    }),
    { numRuns: 2000 },
  );
});

test('values that have changed are read, and changing a result does not change the next one', () => {
  const known: KnownText[] = [];
  const textOf = (name: string): string =>
    `env:\n- name: A\n  value: ${name}\n- ${name}\nports: |-\n  ${name}\nend: {x: 1}\n`;
  for (const name of ['web', '"a: b"', 'web # comment', '80', 'web']) {
    const value = readSimilar(textOf(name), known) as { env: unknown[] };
    assert.deepEqual(value, readYaml(textOf(name)));
    Reflect.set(value.env, 'length', 0);
  }
  assert.equal(known.length, 1);
});

test('results share the parts without changes, which are frozen', () => {
  const known: KnownText[] = [];
  const [, b, c] = ['a', 'b', 'c'].map(
    (name) => readSimilar(`- name: ${name}\n- ports: [80]\n`, known) as { ports?: number[] }[],
  );
  assert.deepEqual([b?.[0], c?.[0]], [{ name: 'b' }, { name: 'c' }]);
  assert.equal(b?.[1], c?.[1]);
  assert.throws(() => b?.[1]?.ports?.push(81), TypeError);
});

test('the number of known texts is limited', () => {
  const known: KnownText[] = [];
  for (let i = 0; i < 50; i++) readSimilar(`k${i}: 1\n`, known);
  assert.equal(known.length, 8);
});

function outcome(read: () => unknown): unknown {
  try {
    return { value: read() };
  } catch (error) {
    return { error: String(error) };
  }
}
