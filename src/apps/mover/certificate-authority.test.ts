import assert from 'node:assert/strict';
import { test } from 'node:test';
import { addressKey, type Pod, recordKey } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readRemovedRefusal } from './certificate-authority.ts';
import { preparePod } from './prepare.ts';
import { RestartGate } from './restart-gate.ts';

interface Service {
  readonly status: number;
  readonly type?: string;
  readonly endpoints?: readonly object[];
}

const down = { status: 200, endpoints: [{ addresses: ['10.0.0.1'], conditions: { ready: false } }] };

function clusterWith({ status, type, endpoints }: Service): Cluster {
  const send: Cluster['send'] = ({ method, path }) => {
    if (method === 'POST') return Promise.resolve({ status: 201, body: injectedPod('new') });
    if (path.endsWith('/istio-system/services/istiod')) return Promise.resolve({ status, body: { spec: { type } } });
    return Promise.resolve({ status: 200, body: { items: path.includes('endpointslices') ? [{ endpoints }] : [] } });
  };
  return { send, follow: () => assert.fail() };
}

const podWith = (address: string): Pod =>
  JSON.parse(JSON.stringify(injectedPod('old')).replace('"istiod-old:15012"', JSON.stringify(address)));
const inCluster = 'istiod.istio-system.svc:15012';

for (const [what, address, service, expected] of [
  ['has a ready pod', inCluster, { status: 200, endpoints: [{ addresses: ['10.0.0.1'] }] }, 'moves'],
  ['has no ready pod', inCluster, down, 'refused'],
  ['has been removed', inCluster, { status: 404 }, 'refused'],
  ['may not be read', inCluster, { status: 403 }, 'moves'],
  ['is an ExternalName', inCluster, { status: 200, type: 'ExternalName' }, 'moves'],
  ['is outside the cluster', 'istiod.istio-system.example.com:15012', down, 'moves'],
] as const)
  test(`a pod whose CA ${what}: ${expected}`, async () => {
    const wanted = {
      namespace: 'shop',
      revision: 'new',
      isBack: false,
      selecting: [],
      metrics: new Map(),
      podHttp: () => assert.fail(),
    };
    assert.equal((await preparePod(clusterWith(service), podWith(address), wanted)).kind, expected);
  });

test('a proxy does not restart if its CA has failed during the move', async () => {
  const permission = await new RestartGate(clusterWith(down), 'shop', () => 0).enter(podWith(inCluster));
  assert.match(JSON.stringify(permission), /never.*istio-system\/istiod/);
});

test('a proxy does not restart if its new control plane has failed during the move', async () => {
  const pod = injectedPod('old', { metadata: { name: 'web', annotations: { [addressKey]: inCluster } } });
  const permission = await new RestartGate(clusterWith(down), 'shop', () => 0).enter(pod);
  assert.match(JSON.stringify(permission), /never.*control plane istio-system\/istiod/);
});

for (const [service, isRefused] of [
  [{ status: 404 }, true],
  [{ status: 200, endpoints: [{ addresses: ['10.0.0.1'] }] }, false],
] as const)
  test(`a pod with a separate CA ${isRefused ? 'does not return to a removed' : 'returns to its first'} control plane`, async () => {
    const from = { revision: 'old', image: 'a', separateCa: 'ca/csr' };
    const annotations = { [recordKey]: JSON.stringify({ revision: 'new', image: 'b', from }) };
    const pod = injectedPod('old', { metadata: { name: 'web', annotations } });
    const refusal = await readRemovedRefusal(clusterWith(service), pod, { ...from, address: inCluster });
    assert.equal(refusal !== undefined, isRefused);
  });
