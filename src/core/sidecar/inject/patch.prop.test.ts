import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { escapeSegment, unescapeSegment } from '../../std/json-pointer.ts';
import { applyPatch, diff, type JsonValue } from './index.ts';

const keys = fc.oneof(
  fc.constantFrom('a', 'b', 'a/b', '~', '~1', '', 'é/😀', '__proto__'),
  fc.string({ maxLength: 3 }),
);
const json = fc
  .letrec<{ value: JsonValue }>((tie) => ({
    value: fc.oneof(
      { maxDepth: 4 },
      fc.constantFrom<JsonValue>(null, true, 0, 1, 'x', ''),
      fc.array(tie('value'), { maxLength: 4 }) as fc.Arbitrary<JsonValue>,
      fc.dictionary(keys, tie('value'), { maxKeys: 4, noNullPrototype: true }) as fc.Arbitrary<JsonValue>,
      fc.array(fc.record({ name: fc.constantFrom('p', 'q', 'r'), value: tie('value') }), {
        maxLength: 4,
      }) as fc.Arbitrary<JsonValue>,
    ),
  }))
  .value.map((value) => JSON.parse(JSON.stringify(value)) as JsonValue);

test('applying the difference of two values to the first gives the second', async () => {
  await fc.assert(
    fc.property(json, json, (from, to) => {
      const operations = structuredClone(diff(from, to));
      assert.deepEqual(applyPatch(structuredClone(from), operations), to);
    }),
    { numRuns: 400 },
  );
});

test('equal values have no operations', async () => {
  await fc.assert(
    fc.property(json, (value) => assert.deepEqual(diff(value, structuredClone(value)), [])),
    { numRuns: 100 },
  );
});

test('adding a container before others is one operation', () => {
  const [a, b] = [{ name: 'a' }, { name: 'b' }];
  assert.deepEqual(diff({ list: [a, b] }, { list: [{ name: 'x' }, a, b] }), [
    { op: 'add', path: '/list/0', value: { name: 'x' } },
  ]);
});

test('an item with a name keeps the fields that the compared values lack', async () => {
  const names = fc.shuffledSubarray(['a', 'b', 'c', 'd']);
  const listOf = (list: readonly string[]) => list.map((name) => ({ name }));
  await fc.assert(
    fc.property(names, names, (from, to) => {
      const itemOf = (name: string): JsonValue => (from.includes(name) ? { name, future: name } : { name });
      assert.deepEqual(applyPatch(from.map(itemOf), diff(listOf(from), listOf(to))), to.map(itemOf));
    }),
  );
});

const tokens: readonly (readonly [key: string, token: string])[] = [
  ['istio.io/rev', 'istio.io~1rev'],
  ['a~b', 'a~0b'],
  ['a~1b', 'a~01b'],
  ['~/', '~0~1'],
  ['', ''],
  ['é/😀', 'é~1😀'],
];
for (const [key, token] of tokens)
  test(`the token of ${JSON.stringify(key)} is ${token}`, () => assert.equal(escapeSegment(key), token));

test('unescaping an escaped token gives the key', async () => {
  await fc.assert(fc.property(fc.string(), (key) => assert.equal(unescapeSegment(escapeSegment(key)), key)));
});
