import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FleetKind } from '../../core/rollout/fleet/index.ts';
import type { Cluster, Resource, Sink } from '../../ports/cluster.ts';
import { startCaches } from './caches.ts';
import { createMetrics } from './metrics.ts';

const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

test('a kind that is removed from fairway.yml is neither watched nor known', async (t) => {
  const watched = new Set<string>();
  const cluster = {
    send: async () => ({ status: 200, body: { resources: [{ kind: 'CloneSet', name: 'clonesets' }] } }),
    follow: ({ plural }: Resource) => {
      watched.add(plural);
      return { synced: () => true, isBehind: () => false, stop: () => watched.delete(plural) };
    },
  } as unknown as Cluster;
  const caches = startCaches({ cluster, log, metrics: createMetrics(), nowMs: () => 0, owners: 'selectors' });
  t.after(caches.stop);
  const listed = [{ apiVersion: 'apps.kruise.io/v1alpha1', kind: 'CloneSet' } as FleetKind];
  for (const kinds of [listed, listed, [], listed]) {
    await caches.followKinds(kinds);
    assert.deepEqual(caches.tableFacts()?.kinds, kinds.length === 0 ? [] : ['apps.kruise.io/CloneSet']);
    const { end } = caches.ownersOf(
      { group: 'apps.kruise.io', kind: 'CloneSet', name: 'a', uid: 'a' },
      { namespace: 'shop', dryRun: true },
    );
    assert.equal(end.kind, kinds.length === 0 ? 'unwatched' : 'missing');
    assert.equal(watched.has('clonesets'), kinds.length > 0);
  }
});

test('the caches are not complete until the ReplicaSets without a Deployment have been read', async (t) => {
  const metadata = { name: 'a', uid: 'a', namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' };
  const answer = Promise.withResolvers<object>();
  const cluster = {
    send: async () => ({ status: 200, body: await answer.promise }),
    follow: ({ plural }: Resource, _what: string, sink: Sink) => {
      if (plural === 'replicasets') sink.put({ metadata });
      return { synced: () => true, stop: () => {} };
    },
  } as unknown as Cluster;
  const caches = startCaches({ cluster, log, metrics: createMetrics(), nowMs: () => 0, owners: 'selectors' });
  t.after(caches.stop);
  const before = [caches.tableFacts(), caches.synced()];
  answer.resolve({ metadata, spec: { selector: { matchLabels: { 'istio.io/rev': 'a-1' } } } });
  await new Promise<void>((resolve) => caches.onChange(resolve));
  assert.deepEqual(before, [undefined, false]);
  assert.equal([...(caches.tableFacts()?.selecting ?? [])].length, 1);
});

for (const [behind, expected] of [
  ['deployments', true],
  ['replicasets', true],
  ['statefulsets', undefined],
] as const)
  test(`while ${behind} are behind, the owners of a Deployment's pod are ${expected ? 'behind' : 'current'}`, (t) => {
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'web', controller: true }];
    const metadata = { name: 'web-1', uid: 'web-1', creationTimestamp: '2026-01-01T00:00:00Z', ownerReferences };
    const cluster = {
      follow: ({ plural }: Resource, _what: string, sink: Sink) => {
        if (plural === 'replicasets') sink.put({ metadata });
        if (plural === 'deployments') sink.put({ metadata: { ...metadata, uid: 'web', ownerReferences: [] } });
        return { synced: () => true, isBehind: () => plural === behind, stop: () => {} };
      },
    } as unknown as Cluster;
    const caches = startCaches({ cluster, log, metrics: createMetrics(), nowMs: () => 0, owners: 'selectors' });
    t.after(caches.stop);
    const owner = { group: 'apps', kind: 'ReplicaSet', name: 'web-1', uid: 'web-1' };
    assert.equal(caches.ownersOf(owner, { namespace: 'shop', dryRun: true }).isBehind, expected);
  });

for (const [behind, expected] of [
  ['replicasets', true],
  ['deployments', false],
] as const)
  test(`while ${behind} are behind, a cached Deployment ${expected ? 'shows' : 'does not show'} the selector of a new ReplicaSet`, (t) => {
    const metadata = { namespace: 'shop', name: 'web', uid: 'web', creationTimestamp: '2026-01-01T00:00:00Z' };
    const cluster = {
      follow: ({ plural }: Resource, _what: string, sink: Sink) => {
        if (plural === 'deployments') sink.put({ metadata });
        return { synced: () => true, isBehind: () => plural === behind, stop: () => {} };
      },
    } as unknown as Cluster;
    const caches = startCaches({ cluster, log, metrics: createMetrics(), nowMs: () => 0, owners: 'selectors' });
    t.after(caches.stop);
    assert.equal(caches.selectors?.hasWorkload?.('shop/ReplicaSet/web'), expected);
  });
