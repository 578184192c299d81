import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet } from '../../core/rollout/fleet/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { type Inputs, machineSources } from './sources.ts';

test('machines get the revision that a revision tag stands for', async () => {
  const inputs = {
    cluster: { send: () => Promise.resolve({ status: 404, body: {} }) },
    caches: { tags: () => new Map([['prod', '1-25-2']]), served: () => new Set(['1-25-2']) },
    readRules: () => ({ fleet: defaultFleet, targetOf: (revision: string) => ({ revision }) }),
  };
  const { targetOf } = await machineSources(inputs as unknown as Inputs, {} as Cloud).readRules();
  assert.deepEqual(['prod', '1-26-0'].map(targetOf), ['1-25-2', '1-26-0']);
});
