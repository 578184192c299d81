import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followServices } from './follow-services.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

test('beyond the limit of its namespace, a Service counts as selecting all pods with its revision label', () => {
  const cluster = fakeCluster();
  const services = followServices(cluster.follow, () => {});
  const labels = Object.fromEntries(Array.from({ length: 20_000 }, (_, i) => [`k${i}`, '']));
  const spec = { selector: { ...labels, 'istio.io/rev': 'a-1' } };
  for (const [i, namespace] of ['shop', 'shop', 'cart'].entries())
    cluster.put('services', { metadata: { uid: `u${i}`, name: `s${i}`, namespace }, spec });
  assert.deepEqual(
    services.all().map(({ selector }) => Object.keys(selector).length),
    [20_001, 1, 20_001],
  );
  assert.deepEqual(services.inNamespace('shop')[1]?.selector, { 'istio.io/rev': 'a-1' });
});
