import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchBudget } from './watch-budget.ts';

/** Watches that always have an event with this cost. Returns the share of each in ten minutes, in percent. */
function shares(costsMs: readonly number[], gapMs = 0): readonly number[] {
  let nowMs = 0;
  const newMeter = watchBudget(() => nowMs);
  const watches = costsMs.map((costMs) => ({ costMs, meter: newMeter(), dueMs: 0, workedMs: 0 }));
  while (nowMs < 600_000) {
    const next = watches.reduce((a, b) => (b.dueMs < a.dueMs ? b : a));
    nowMs = Math.max(nowMs, next.dueMs);
    const pauseMs = next.meter(() => void (nowMs += next.costMs));
    next.workedMs += next.costMs;
    next.dueMs = nowMs + pauseMs + gapMs;
  }
  return watches.map(({ workedMs }) => Math.round((100 * workedMs) / nowMs));
}

for (const [what, costsMs, gapMs, expected] of [
  ['a watch with expensive events gets a third of the time', [200], 0, [33]],
  ['several such watches share that third', [200, 200, 200], 0, [11, 11, 11]],
  ['watches with short events share that third too', [10, 10, 10], 0, [11, 11, 11]],
  ['a watch with expensive events does not starve another', [200, 0.5], 0, [17, 14]],
  ['a flood of cheap events is limited too', [0.5], 0, [33]],
  ['a watch that needs less never pauses', [1], 3, [25]],
] as const)
  test(what, () => assert.deepEqual(shares(costsMs, gapMs), expected));
