import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { watch } from './watch.ts';

const away = new TransientError('the API server does not answer');

async function failuresOf(polls: (boolean | Error)[]): Promise<readonly Error[]> {
  const failures: Error[] = [];
  const poll = () => {
    const next = polls.shift() ?? new Error('one poll too many');
    return next instanceof Error ? Promise.reject(next) : Promise.resolve(next);
  };
  await watch({ poll, pause: () => Promise.resolve(true), onFailure: (error) => failures.push(error) });
  return failures;
}

test('a watch continues while a cluster is away', async () => {
  assert.deepEqual(await failuresOf([false, away, away, false, true]), [away, away]);
});

test('a watch ends if its first poll fails, or if waiting does not help', async () => {
  await assert.rejects(failuresOf([away, true]), TransientError);
  await assert.rejects(failuresOf([false, new UsageError('forbidden'), true]), UsageError);
});
