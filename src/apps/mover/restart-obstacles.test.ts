import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { RestartGate } from './restart-gate.ts';
import { readRollOutRefusal } from './restart-obstacles.ts';

const nodeWith = (spec: object) => ({ status: 200, body: { items: [{ metadata: { name: 'node-1' }, spec }] } });
const cordoned = nodeWith({ unschedulable: true });
const pod = injectedPod('old', { metadata: { name: 'web-1', labels: { app: 'web' } } });

for (const [what, app, policy, nodes, expected] of [
  ['a cordoned node and AlwaysAllow', 'web', 'AlwaysAllow', cordoned, 'never'],
  ['the default policy', 'web', undefined, cordoned, 'now'],
  ['the budget of other pods', 'db', 'AlwaysAllow', cordoned, 'now'],
  ['a node that is not cordoned', 'web', 'AlwaysAllow', nodeWith({ taints: [{ key: 'gpu' }] }), 'now'],
  [
    'a node that Karpenter drains',
    'web',
    'AlwaysAllow',
    nodeWith({ taints: [{ key: 'karpenter.sh/disrupted' }] }),
    'never',
  ],
  ['no right to list nodes', 'web', 'AlwaysAllow', { status: 403, body: {} }, 'now'],
] as const)
  test(`a proxy with ${what} may restart: ${expected}`, async () => {
    const spec = { selector: { matchLabels: { app } }, unhealthyPodEvictionPolicy: policy };
    const send: Cluster['send'] = ({ path }) => {
      const items = path.includes('poddisruptionbudgets') ? [{ metadata: { name: 'web' }, spec }] : [];
      return Promise.resolve(path.startsWith('/api/v1/nodes') ? nodes : { status: 200, body: { items } });
    };
    const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 0);
    assert.equal((await gate.enter(pod)).kind, expected);
  });

test('a stuck roll-out of its DaemonSet keeps a pod from moving, and on the way back from its restart', async () => {
  const ownerReferences = [{ kind: 'DaemonSet', name: 'logs', controller: true }];
  const old = injectedPod('old', {
    metadata: { name: 'logs-a', labels: { 'pod-template-generation': '1' }, ownerReferences },
  });
  const stuck = { status: { currentNumberScheduled: 2, updatedNumberScheduled: 1 } };
  const send: Cluster['send'] = ({ path }) =>
    Promise.resolve({
      status: 200,
      body: { items: path.endsWith('/daemonsets?fieldSelector=metadata.name%3Dlogs') ? [stuck] : [] },
    });
  const cluster = { send, follow: () => assert.fail() };
  const move = { namespace: 'shop' };
  assert.match((await readRollOutRefusal(cluster, old, move))?.because ?? '', /^the roll-out of DaemonSet logs/);
  assert.equal(await readRollOutRefusal(cluster, old, { ...move, isRescue: true }), undefined);
  assert.equal((await new RestartGate(cluster, 'shop', () => 0).enter(old)).kind, 'never');
});
