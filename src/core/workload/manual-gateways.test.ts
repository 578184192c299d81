import assert from 'node:assert/strict';
import { test } from 'node:test';
import { manualGatewayOf } from './manual-gateways.ts';

for (const [gatewayClassName, value, labels, isManual] of [
  ['istio', 'ingress', {}, true],
  ['internal', 'ingress.edge.svc.cluster.local', {}, true],
  ['internal', 'ingress', { 'istio.io/rev': '1-25-2' }, true],
  ['other', 'lb.example.com', {}, false],
  ['istio-remote', 'ingress.edge.svc.cluster.local', {}, false],
] as const)
  test(`a Gateway of the class ${gatewayClassName} for ${value} ${isManual ? 'is' : 'is not'} a manual one of Istio`, () => {
    const spec = { gatewayClassName, addresses: [{ type: 'Hostname', value }] };
    const gateway = { apiVersion: 'gateway.networking.k8s.io/v1', kind: 'Gateway', metadata: { labels }, spec };
    assert.equal(manualGatewayOf(gateway) !== undefined, isManual);
  });
