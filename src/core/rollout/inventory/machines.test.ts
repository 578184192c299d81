import assert from 'node:assert/strict';
import { test } from 'node:test';
import { machinesOf } from './machines.ts';

test('a machine whose annotation names no valid revision has the revision unknown', () => {
  const annotations = { 'istio.io/workloadController': 'istiod-Hello World-a-bcdef' };
  assert.equal(machinesOf([{ metadata: { name: 'vm', namespace: 'shop', annotations } }])[0]?.revision, 'unknown');
});
