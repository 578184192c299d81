import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { checkPod, readInPlaceWarnings } from './in-place-warnings.ts';

test('the same warning of several workloads is returned once, with their namespaces', async () => {
  const cluster = { send: () => Promise.resolve({ status: 403, body: {} }), follow: () => assert.fail() };
  const warning = { code: 'settings-stay', severity: 'warning' } as const;
  const moves = [
    ['shop', 'A'],
    ['shop', 'A'],
    ['zoo', 'A'],
    ['zoo', 'B'],
  ].map(([namespace = '', message = '']) => ({
    namespace,
    name: 'web-1',
    listeners: [],
    warnings: [{ ...warning, path: namespace, message }],
  }));
  assert.deepEqual(await readInPlaceWarnings(cluster, moves), [
    { ...warning, path: 'shop, zoo', message: 'A' },
    { ...warning, path: 'zoo', message: 'B' },
  ]);
});

test('the dry run warns of idle tunnels and of autoscalers', async () => {
  const hbone = '$&{"name":"ISTIO_META_ENABLE_HBONE","value":"true"},';
  const pod: Pod = JSON.parse(JSON.stringify(injectedPod('a')).replace('"env":[', hbone));
  const autoscaler = { spec: { scaleTargetRef: { name: 'web' }, metrics: [{ type: 'Resource' }] } };
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: path.includes('autoscalers') ? 200 : 403, body: { items: [autoscaler] } });
  const podHttp = () => Promise.resolve({ status: 200, body: '"connect_terminate"' });
  const move = { namespace: 'shop', kind: 'Deployment', name: 'web', from: 'a', to: 'b', pod, warnings: [] };
  const cluster = { send, follow: () => assert.fail() };
  const found = await readInPlaceWarnings(cluster, [await checkPod({ cluster, podHttp }, move)]);
  assert.deepEqual(
    found.map(({ code }) => code),
    ['tunnels-stay-open', 'move-scales'],
  );
});
