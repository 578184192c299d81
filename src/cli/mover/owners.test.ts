import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pending } from '../../core/progress/moves/index.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { OwnerFinder } from './owners.ts';

const shop = [
  { name: 'cart-5d8f7c9b6d', ownerReferences: [{ kind: 'Rollout', name: 'basket', uid: 'u', controller: true }] },
  { name: 'alone-5d8f7c9b6d' },
].map((metadata) => ({ metadata: { namespace: 'shop', ...metadata } }));

/** Each page of the namespace `tenant` takes a second. `pages: 0` makes its list fail. */
function setUp({ pages }: { readonly pages: number }) {
  const state = { nowMs: 0, requests: 0, warnings: 0 };
  const send = ({ path }: ClusterRequest) => {
    if (path.includes('/shop/')) return Promise.resolve({ status: 200, body: { items: shop } });
    state.requests++;
    if (pages === 0) return Promise.resolve({ status: 500, body: {} });
    state.nowMs += 1000;
    const metadata = state.requests % pages === 0 ? {} : { continue: String(state.requests) };
    return Promise.resolve({ status: 200, body: { metadata, items: [{ metadata: { name: 'other' } }] } });
  };
  const finder = new OwnerFinder({
    cluster: { send },
    log: { warn: () => state.warnings++ },
    nowMs: () => state.nowMs,
  });
  const pass = async (...keys: readonly string[]): Promise<readonly string[]> => {
    const sets = keys
      .map((key) => key.split('/'))
      .map(([namespace, name]) => ({ namespace, kind: 'ReplicaSet', name }));
    const found = await finder.withOwners(sets as unknown as readonly Pending[]);
    return found.map(({ kind, name }) => `${kind}/${name}`);
  };
  return { state, pass };
}

test('a ReplicaSet is replaced by its controller, and stays if it has none or is gone', async () => {
  const found = await setUp({ pages: 1 }).pass('shop/cart-5d8f7c9b6d', 'shop/alone-5d8f7c9b6d', 'shop/gone-5d8f7c9b6d');
  assert.deepEqual(found, ['Rollout/basket', 'ReplicaSet/alone-5d8f7c9b6d', 'ReplicaSet/gone-5d8f7c9b6d']);
});

test('a failed list affects only its namespace, and is tried again after 10 s', async () => {
  const { state, pass } = setUp({ pages: 0 });
  for (; state.nowMs <= 10_000; state.nowMs += 2000) {
    const found = await pass('tenant/my-app-7b9c4d5f8', 'tenant/plain', 'shop/cart-5d8f7c9b6d');
    assert.deepEqual(found, ['Deployment/my-app', 'ReplicaSet/plain', 'Rollout/basket']);
  }
  assert.deepEqual([state.requests, state.warnings], [2, 2]);
});

for (const pages of [1, 4, 1000])
  test(`a tenant with ${pages} pages and a new ReplicaSet in each pass takes at most a twentieth of the time`, async () => {
    const { state, pass } = setUp({ pages });
    for (; state.nowMs < 3_600_000; state.nowMs += 2000) {
      const beganMs = state.nowMs;
      await pass(`tenant/set${beganMs}`);
      assert.ok(state.nowMs - beganMs <= 6000);
    }
    assert.ok(state.requests > 100 && state.requests <= 180, String(state.requests));
  });

test('a ReplicaSet is read only once while its pods are pending', async () => {
  const { state, pass } = setUp({ pages: 1 });
  for (; state.nowMs < 100_000; state.nowMs += 2000) await pass('tenant/gone');
  assert.equal(state.requests, 1);
});
