import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gatewayNameKey, managedGatewayKey } from '../../core/workload/index.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { readLabelUsers } from './label-users.ts';

test('a Gateway belongs to istiod if istiod has created its Deployment, whatever its class is called', async () => {
  const gateways = ['istio', 'internal', 'nginx'].map((name) => ({
    apiVersion: 'gateway.networking.k8s.io/v1',
    kind: 'Gateway',
    metadata: { namespace: 'edge', name },
    spec: { gatewayClassName: name },
  }));
  const labels = { [managedGatewayKey]: 'istio.io-gateway-controller', [gatewayNameKey]: 'internal' };
  const lists: Readonly<Record<string, readonly object[]>> = {
    gateways,
    deployments: [{ metadata: { namespace: 'edge', name: 'internal-internal', labels } }],
  };
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: 200, body: { items: lists[path.replace(/\?.*/, '').replace(/.*\//, '')] ?? [] } });
  const found = await readLabelUsers({ send }, [{ name: 'edge', labels: { 'istio.io/rev': 'a' } }]);
  assert.deepEqual(found.unlabelledGateways, ['edge/Gateway/istio', 'edge/Gateway/internal']);
});
