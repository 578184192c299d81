import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lifecycleFindings } from './lifecycle-findings.ts';

for (const [lifecycle, revisions, count] of [
  [{ exitOnZero: 'connections' }, ['a-1'], 1],
  [{ hold: true }, ['a-1'], 1],
  [{ hold: true }, [], 0],
  [{ terminationDrainDurationMs: 20_000, exitOnZero: 'off' }, ['a-1'], 0],
] as const)
  test(`${JSON.stringify(lifecycle)} with ${revisions.length} injectors of istiod: ${count} warnings`, () => {
    assert.equal(lifecycleFindings(lifecycle, revisions).length, count);
  });
