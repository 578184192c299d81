import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notDeployment } from '../../core/progress/replace/index.ts';
import { replacePod } from './replace-pod.ts';

test('a refused replacement has the hint of its refusal', async () => {
  const metadata = { namespace: 'shop', name: 'a', uid: '1' };
  const cluster = { send: async () => ({ status: 200, body: { metadata } }), follow: () => assert.fail() };
  const outcome = await replacePod({ cluster, nowMs: () => 0, sleep: async () => {} }, { ...metadata, to: '1-26-0' });
  assert.deepEqual(outcome, { kind: 'refused', ...notDeployment });
});
