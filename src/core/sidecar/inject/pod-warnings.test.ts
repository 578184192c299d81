import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podWarnings } from './pod-warnings.ts';

test('a pod gets a warning if its templates add no proxy, except for proxyless gRPC', () => {
  const containers = [{ name: 'app' }];
  assert.match(podWarnings({ spec: { containers } }).join(), /add no container istio-proxy/);
  assert.deepEqual(podWarnings({ spec: { containers, initContainers: [{ name: 'grpc-bootstrap-init' }] } }), []);
});

test("the application cannot use the pod's own status port", () => {
  const spec = { containers: [{ name: 'istio-proxy' }, { name: 'app', ports: [{ containerPort: 15_025 }] }] };
  assert.deepEqual(podWarnings({ spec }, 15_025), ['container app: the proxy needs port 15025 (its status port) too']);
});

for (const [order, annotations, count] of [
  [['istio-proxy', 'fetch'], {}, 1],
  [['fetch', 'istio-proxy'], {}, 0],
  [['istio-proxy', 'fetch'], { 'sidecar.istio.io/nativeSidecar': 'true' }, 0],
] as const)
  test(`the init containers ${order.join()} share a volume, with ${JSON.stringify(annotations)}: ${count} warnings`, () => {
    const initContainers = order.map((name) => ({ name, volumeMounts: [{ name: 'filters' }] }));
    assert.equal(podWarnings({ metadata: { annotations }, spec: { initContainers } }).length, count);
  });
