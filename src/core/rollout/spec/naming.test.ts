import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet } from '../fleet/index.ts';
import { revisionNameTrouble } from './naming.ts';

test('the hint for an unknown revision suggests a similar one only if that is not retired', () => {
  const suggested = [false, true].map((retired) => {
    const revisions = new Map([['1-25-2', { name: '1-25-2', retired }]]);
    return revisionNameTrouble('1-25-3', { ...defaultFleet, revisions })?.hint?.includes('1-25-2');
  });
  assert.deepEqual(suggested, [true, false]);
});
