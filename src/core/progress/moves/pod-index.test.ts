import assert from 'node:assert/strict';
import { test } from 'node:test';
import { pinnedImageOf, replacedKey } from '../../workload/index.ts';
import { replicasLike } from './pod-index.ts';

test('a pod with a long record of its replacement stays known', () => {
  const needed = { deployment: 'web', to: 'b' };
  const record = JSON.stringify({ ...needed, newest: { createdMs: 0, names: Array(100).fill('web-7d9c5b-x2k4p') } });
  const { metadata } = replicasLike(
    { name: 'a', uid: 'a', namespace: 'shop', annotations: { [replacedKey]: record } },
    'a',
  );
  assert.deepEqual(JSON.parse(metadata.annotations?.[replacedKey] ?? ''), needed);
});

test('the proxy image that a pod names stays known', () => {
  const annotations = {
    'sidecar.istio.io/status': '{}',
    'proxy.istio.io/overrides': '{"containers":[{"name":"istio-proxy","image":"proxyv2:1.25.2"}]}',
  };
  assert.equal(
    pinnedImageOf(replicasLike({ name: 'a', uid: 'a', namespace: 'shop', annotations }, 'a')),
    'proxyv2:1.25.2',
  );
});
