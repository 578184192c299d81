import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { readInPlaceWarnings } from './in-place-warnings.ts';

test('the same warning of several workloads is returned once, with their namespaces', async () => {
  const cluster = { send: () => Promise.resolve({ status: 403, body: {} }), follow: () => assert.fail() };
  const warning = { code: 'settings-stay', severity: 'warning' } as const;
  const moves = [
    ['shop', 'A'],
    ['shop', 'A'],
    ['zoo', 'A'],
    ['zoo', 'B'],
  ].map(([namespace = '', message = '']) => ({
    namespace,
    from: 'a',
    to: 'b',
    pod: injectedPod('a'),
    warnings: [{ ...warning, path: namespace, message }],
  }));
  assert.deepEqual(await readInPlaceWarnings(cluster, moves), [
    { ...warning, path: 'shop, zoo', message: 'A' },
    { ...warning, path: 'zoo', message: 'B' },
  ]);
});
