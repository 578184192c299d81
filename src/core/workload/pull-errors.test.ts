import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isFailedPull, isRepeatedPull } from './pull-errors.ts';

for (const [reason, isFailed, isRepeated] of [
  ['ImagePullBackOff', true, true],
  ['RegistryUnavailable', true, true],
  ['SignatureValidationFailed', true, true],
  ['InvalidImageName', true, false],
  ['CrashLoopBackOff', false, false],
] as const)
  test(`the reason ${reason} is ${isFailed ? 'a' : 'no'} failed pull`, () => {
    assert.deepEqual([isFailedPull(reason), isRepeatedPull(reason)], [isFailed, isRepeated]);
  });
