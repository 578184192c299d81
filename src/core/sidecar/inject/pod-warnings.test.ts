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
