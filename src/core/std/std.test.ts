import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatDuration, parseDurationMs } from './duration.ts';
import { formatProblem } from './errors.ts';
import { parseFloat64 } from './go-number.ts';
import { parseObject } from './json.ts';
import { compareCodePoints, countCodePoints } from './order.ts';
import { prng } from './prng.ts';

const durations: readonly (readonly [text: string, ms: number | undefined])[] = [
  ['0', 0],
  ['5s', 5000],
  ['1h30m', 5_400_000],
  ['1.5h', 5_400_000],
  ['.5s', 500],
  ['-2m', -120_000],
  ['250ms', 250],
  ['', undefined],
  ['5', undefined],
  ['5 s', undefined],
  ['1d', undefined],
  ['s', undefined],
];
for (const [text, ms] of durations) test(`duration "${text}" is ${ms}`, () => assert.equal(parseDurationMs(text), ms));

test('formatDuration writes the shortest Go duration', () => {
  assert.deepEqual([0, 250, 1500, 90_000, 3_600_000, 3_660_000, 5_400_500, -1000].map(formatDuration), [
    '0s',
    '250ms',
    '1.5s',
    '1m30s',
    '1h',
    '1h1m',
    '1h30m0.5s',
    '-1s',
  ]);
});

test('strings are sorted by code point, not by UTF-16 code unit', () => {
  const sorted = ['\u{1F680}', '\uE000', 'b', 'a', 'ab', ''].sort(compareCodePoints);
  assert.deepEqual(sorted, ['', 'a', 'ab', 'b', '\uE000', '\u{1F680}']);
  assert.equal(countCodePoints('a\u{1F680}'), 2);
});

test('generators with the same seed and name give the same numbers, others give different ones', () => {
  const take = (seed: number, name: string) => {
    const generator = prng(seed).split(name);
    return [generator.next(), generator.next(), generator.next()];
  };
  assert.deepEqual(take(1, 'a'), take(1, 'a'));
  assert.notDeepEqual(take(1, 'a'), take(1, 'b'));
  assert.notDeepEqual(take(1, 'a'), take(2, 'a'));
});

test('the mean of 100,000 draws is close to 0.5', () => {
  const generator = prng(7);
  let sum = 0;
  for (let i = 0; i < 100_000; i++) sum += generator.next();
  assert.ok(Math.abs(sum / 100_000 - 0.5) < 0.005, String(sum));
});

test('a problem starts with file:line:column and its hint is on the next line', () => {
  const problem = {
    code: 'sum',
    severity: 'error',
    message: 'shares add up to 99',
    hint: 'add 1',
    file: 'rollouts.yml',
    line: 3,
    column: 5,
  } as const;
  assert.equal(formatProblem(problem), 'rollouts.yml:3:5: error: shares add up to 99 [sum]\n  hint: add 1');
});

test('millions of digits that are not a number do not block the program', () => {
  for (const start of ['', '0x']) assert.equal(parseFloat64(`${start}${'1'.repeat(2e6)}!`), undefined);
});

test('JSON with too many levels for recursive functions is not an object', () => {
  const nested = (levels: number): string => `${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`;
  assert.deepEqual(
    [200, 201].map((levels) => parseObject(nested(levels)) !== undefined),
    [true, false],
  );
});
