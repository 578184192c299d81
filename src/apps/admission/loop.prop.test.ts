import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { nextRunMs } from './loop.ts';
import { tableSchedule } from './policy-tables.ts';

interface Run {
  readonly startedMs: number;
  readonly endedMs: number;
}

/** Simulates the runs until `untilMs` for changes at these times and runs of these lengths. */
function simulateRuns(changes: readonly number[], lengths: readonly number[], untilMs: number): readonly Run[] {
  const runs: Run[] = [];
  for (let nextMs = 0; nextMs <= untilMs;) {
    const startedMs = nextMs;
    const endedMs = startedMs + (lengths[runs.length % lengths.length] ?? 0);
    runs.push({ startedMs, endedMs });
    nextMs = nextRunMs({ endedMs, changedMs: changes.find((at) => at >= startedMs) }, tableSchedule);
  }
  return runs;
}

const changes = fc.array(fc.nat(60_000), { minLength: 1, maxLength: 200 }).map((all) => all.sort((a, b) => a - b));
const lengths = fc.array(fc.nat(2000), { minLength: 1, maxLength: 20 });

test('a change is written within 5 s if no run takes longer than 2 s', async () => {
  await fc.assert(
    fc.property(changes, lengths, (all, each) => {
      const runs = simulateRuns(all, each, 70_000);
      for (const at of all) {
        const run = runs.find(({ startedMs }) => startedMs >= at);
        assert.ok(run !== undefined && run.endedMs - at <= 5000, `${at}: ${run?.endedMs}`);
      }
    }),
  );
});

test('the pause between two runs is never shorter than the minimum, even with frequent changes', async () => {
  await fc.assert(
    fc.property(changes, lengths, (all, each) => {
      const runs = simulateRuns(all, each, 70_000);
      for (const [i, { startedMs }] of runs.entries())
        assert.ok(i === 0 || startedMs - (runs[i - 1]?.endedMs ?? 0) >= tableSchedule.minPauseMs);
    }),
  );
});
