import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBudget, type Share } from './memory-budget.ts';

/** Runs requests in a budget of 100 bytes, and returns the names of those that it ended. */
function cutIn(steps: readonly (readonly [request: string, bytes: number | 'release'])[]): string[] {
  const budget = memoryBudget(100);
  const cut: string[] = [];
  const requests = new Map<string, Share>();
  for (const [name, bytes] of steps) {
    const request = requests.get(name) ?? budget.open(() => cut.push(name));
    requests.set(name, request);
    if (bytes === 'release') budget.release(request);
    else budget.add(request, bytes);
  }
  return cut;
}

const cases: readonly (readonly [what: string, steps: Parameters<typeof cutIn>[0], cut: readonly string[]])[] = [
  [
    'a full budget',
    [
      ['a', 60],
      ['b', 40],
    ],
    [],
  ],
  [
    'one byte too many ends the oldest',
    [
      ['a', 30],
      ['b', 70],
      ['c', 1],
    ],
    ['a'],
  ],
  [
    'several end if one is not enough',
    [
      ['a', 10],
      ['b', 10],
      ['c', 60],
      ['d', 95],
    ],
    ['a', 'b', 'c'],
  ],
  [
    'finished requests hold nothing',
    [
      ['a', 90],
      ['a', 'release'],
      ['b', 90],
      ['a', 90],
    ],
    [],
  ],
  [
    'a request that is too large ends itself',
    [
      ['a', 101],
      ['a', 50],
      ['b', 100],
    ],
    ['a'],
  ],
  [
    'the order is that of the starts',
    [
      ['a', 1],
      ['b', 90],
      ['a', 10],
    ],
    ['a'],
  ],
];
for (const [what, steps, cut] of cases) test(what, () => assert.deepEqual(cutIn(steps), cut));

test('a finished share does not refer to its request', () => {
  const budget = memoryBudget(100);
  const share = budget.open(() => {});
  budget.release(share);
  assert.equal(share.cut, undefined);
});
