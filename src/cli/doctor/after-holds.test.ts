import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Problem } from '../../core/std/errors.ts';
import { afterHolds } from './after-holds.ts';

test('only new findings about the next revision are reported for the end of holds', () => {
  const rejected = (workload: string, pod: string): Problem => ({
    code: 'template-rejected',
    severity: 'error',
    message: `b-2 rejects ${workload}: Pod "${pod}" is invalid`,
  });
  const other: Problem = { code: 'workload-stuck', severity: 'warning', message: 'stuck' };
  assert.deepEqual(
    afterHolds([rejected('web', 'x')], [rejected('web', 'y'), rejected('db', 'z'), other]).map(
      ({ severity, message }) => `${severity} ${message}`,
    ),
    ['warning after the hold has ended: b-2 rejects db: Pod "z" is invalid'],
  );
});

test('a hold does not hide that the next revision has other settings', () =>
  assert.equal(afterHolds([], [{ code: 'revision-differs', severity: 'warning', message: 'a to b' }]).length, 1));
