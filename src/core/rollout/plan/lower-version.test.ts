import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseFleet } from '../fleet-file/index.ts';
import { isLowerVersion, isOlder } from './lower-version.ts';

const parsed = parseFleet(
  'revisions: {default: {proxyImage: "p:1.25.2"}, stable: {proxyImage: "p:1.25.3"}, canary: {proxyImage: "p:1.26.0"}}',
);
const fleet = parsed.kind === 'valid' ? parsed.value : assert.fail('fairway.yml is invalid');

const rows: readonly (readonly [from: string, to: string, isRollback: boolean])[] = [
  ['1-26-0', '1-25-2', true],
  ['1-26-0', 'default', true],
  ['default', '1-26-0', false],
  ['canary', 'stable', true],
  ['asm-11910-9', 'asm-1208-1', false],
  ['asm-1208-1', 'asm-11910-9', true],
  ['asm-1208-2', 'asm-1208-1', true],
  ['2-6', '2-5', true],
  ['green', 'blue', false],
  ['1-26-0-green', '1-26-0-blue', false],
  ['1-26-0-9f3a2c1', '1-26-0-4e1b7aa', false],
  ['1-26-0-9f3a2c1', '1-26-0-e41b7aa', false],
  ['1-26-0-4e1b7aa', '1-25-2-9f3a2c1', true],
];
for (const [from, to, isRollback] of rows)
  test(`${from} to ${to} is ${isRollback ? 'a' : 'no'} rollback`, () =>
    assert.equal(isLowerVersion(to, from, fleet), isRollback));

test('the images of the control planes order revisions whose names have no version', () => {
  const images = new Map(Object.entries({ green: 'p:1.25.2', blue: 'p:1.26.0' }));
  assert.equal(isLowerVersion('green', 'blue', fleet, images), true);
  assert.equal(isLowerVersion('blue', 'green', fleet, images), false);
});

test('a name without a number is neither older nor newer in a report', () => {
  const changes = [
    ['canary', '1-27-0'],
    ['canary', 'stable'],
    ['1-25-2', 'canary'],
    ['a-1', 'a-2'],
  ] as const;
  assert.deepEqual(
    changes.map(([to, from]) => isOlder(to, from, {})),
    [false, false, false, true],
  );
});
