import assert from 'node:assert/strict';
import { test } from 'node:test';
import { podWarnings } from './pod-warnings.ts';

test('a pod gets a warning if its templates add no proxy, except for proxyless gRPC', () => {
  const containers = [{ name: 'app' }];
  assert.match(podWarnings({ spec: { containers } }).join(), /add no container istio-proxy/);
  assert.deepEqual(podWarnings({ spec: { containers, initContainers: [{ name: 'grpc-bootstrap-init' }] } }), []);
});
