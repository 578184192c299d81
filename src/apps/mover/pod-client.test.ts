import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { bodyOf } from './pod-client.ts';

const answered = (status: number) => () => bodyOf({ method: 'GET', path: '/api' }, { status, body: { message: 'no' } });

test('an expired token is not a refusal of the request: a move tries again, and ends with a hint', () => {
  assert.throws(answered(401), (error) => error instanceof TransientError && /log in again/.test(error.hint ?? ''));
  assert.throws(answered(403), UsageError);
});
