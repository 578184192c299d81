import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readLostByHold } from './lost-by-hold.ts';

const policy = { metadata: { name: 'deny', namespace: 'shop', labels: { 'istio.io/rev': 'b-2' } } };
const lists = { 'shop/authorizationpolicies': [policy], 'shop/pods': [injectedPod('b-2'), injectedPod('b-2')] };

/** The account may list nothing else. */
const send: Cluster['send'] = ({ path }) => {
  const [, items] = Object.entries(lists).find(([key]) => path.includes(key)) ?? [];
  return Promise.resolve({ status: items === undefined ? 403 : 200, body: { items } });
};

for (const [revision, expected] of [
  ['a-1', ['shop/AuthorizationPolicy/deny']],
  ['b-2', []],
] as const)
  test(`a hold on ${revision} loses ${expected.length} objects`, async () => {
    const lost = await readLostByHold({ send } as Cluster, { namespace: 'shop', revision, untilMs: 1, because: '' });
    assert.deepEqual(
      lost.map(({ path }) => path),
      expected,
    );
  });
