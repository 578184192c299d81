import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Pending } from '../../core/progress/moves/index.ts';
import type { ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { OwnerFinder } from './owners.ts';

function listOf(namespace: string): ClusterResponse {
  const ownerReferences = [{ kind: 'Rollout', name: 'cart', controller: true }];
  const sets = [{ name: 'cart-1', ownerReferences }, { name: 'alone' }];
  return { status: 200, body: { items: sets.map((each) => ({ metadata: { namespace, ...each } })) } };
}

/** `answer` returns the lists of all namespaces except `shop`. Each wait for a list ends after one turn of the event loop. */
function setUp(answer: (state: { nowMs: number }) => Promise<ClusterResponse>) {
  const state = { nowMs: 0, requests: 0, warnings: 0 };
  const send = ({ path }: ClusterRequest) => {
    if (path.includes('/shop/')) return Promise.resolve(listOf('shop'));
    state.requests++;
    return answer(state);
  };
  const log = { warn: () => state.warnings++ };
  const finder = new OwnerFinder({ cluster: { send }, log, nowMs: () => state.nowMs, sleep: () => nextTurn() });
  const pass = async (...keys: readonly string[]): Promise<readonly string[]> => {
    const sets = keys
      .map((key) => key.split('/'))
      .map(([namespace, name]) => ({ namespace, kind: 'ReplicaSet', name }));
    const found = await finder.withOwners(sets as unknown as readonly Pending[]);
    return found.map(({ kind, name, isOwnerUnread }) => (isOwnerUnread ? 'unread' : `${kind}/${name}`));
  };
  return { state, pass };
}

test('a ReplicaSet is read once and replaced by its controller; it stays if it has none or is gone', async () => {
  const { state, pass } = setUp(() => Promise.resolve(listOf('a')));
  for (; state.nowMs < 100_000; state.nowMs += 2000)
    assert.deepEqual(await pass('a/cart-1', 'a/alone', 'a/gone'), [
      'Rollout/cart',
      'ReplicaSet/alone',
      'ReplicaSet/gone',
    ]);
  assert.equal(state.requests, 1);
});

test('a failed list affects only its namespace, and is tried again after 10 s', async () => {
  const { state, pass } = setUp(() => Promise.resolve({ status: 500, body: {} }));
  for (; state.nowMs <= 10_000; state.nowMs += 2000)
    assert.deepEqual(await pass('a/cart-1', 'shop/cart-1'), ['unread', 'Rollout/cart']);
  assert.deepEqual([state.requests, state.warnings], [2, 2]);
});

test('a slow list continues in the background, and a later pass has its result', async () => {
  const slow = Promise.withResolvers<ClusterResponse>();
  const { state, pass } = setUp(() => slow.promise);
  for (; state.nowMs < 100_000; state.nowMs += 2000)
    assert.deepEqual(await pass('a/cart-1', 'shop/cart-1'), ['unread', 'Rollout/cart']);
  slow.resolve(listOf('a'));
  await nextTurn();
  assert.deepEqual([await pass('a/cart-1'), state.requests], [['Rollout/cart'], 1]);
});

test('an API server that does not answer gets at most ten lists', async () => {
  const { state, pass } = setUp(() => new Promise(() => {}));
  const keys = Array.from({ length: 100 }, (_, i) => `n${i}/cart-1`);
  for (let i = 0; i < 3; i++) await pass(...keys);
  assert.equal(state.requests, 10);
});

test('a tenant with a new ReplicaSet in each pass takes at most a tenth of the time', async () => {
  const { state, pass } = setUp((clock) => {
    clock.nowMs += 1000;
    return Promise.resolve(listOf('a'));
  });
  for (; state.nowMs < 1_000_000; state.nowMs += 2000) await pass(`a/set${state.nowMs}`);
  assert.ok(state.requests > 50 && state.requests <= 100, String(state.requests));
});
