import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { drainedAnnotations, injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readWarnings } from './move-warnings.ts';
import { RestartGate } from './restart-gate.ts';
import { readControllerRefusal, withRollOutHint } from './restart-obstacles.ts';

const nodeWith = (spec: object) => ({ status: 200, body: { items: [{ metadata: { name: 'node-1' }, spec }] } });
const cordoned = nodeWith({ unschedulable: true });
const move = { namespace: 'shop', destination: { revision: 'new', image: 'proxyv2:1.26.0', address: '' } };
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
  assert.match((await readControllerRefusal(cluster, old, move))?.because ?? '', /^the roll-out of DaemonSet logs/);
  assert.equal(await readControllerRefusal(cluster, old, { ...move, isRescue: true }), undefined);
  const higher = { ...old, spec: { containers: [{ name: 'istio-proxy', image: 'proxyv2:1.27.0' }] } };
  assert.equal(await readControllerRefusal(cluster, higher, move), undefined);
  assert.equal((await new RestartGate(cluster, 'shop', () => 0).enter(old)).kind, 'never');
  const { hint = '' } = await withRollOutHint(cluster, 'shop', old, { because: '', hint: 'restart the pod' });
  assert.match(hint, /do not delete the pod.*Then restart the pod$/);
  const failing = { ...cluster, send: async () => ({ status: 503, body: {} }) };
  assert.deepEqual(await withRollOutHint(failing, 'shop', old, { because: 'x' }), { because: 'x' });
  const warnings = await readWarnings(
    cluster,
    higher,
    { ...move, name: 'logs-a', injected: old },
    { revision: undefined },
  );
  assert.match(warnings.find(({ code }) => code === 'bridge-stays')?.hint ?? '', /^do not delete the pod/);
});

for (const [type, status, expected] of [
  ['RollingUpdate', 'True', /^do not delete the pod/],
  ['RollingUpdate', 'False', /^restart the pods that are not ready/],
  ['OnDelete', 'True', /^restart the pod instead/],
] as const)
  test(`the hint for a bridge that stays in an outdated pod of an ordered StatefulSet with ${type}, Ready=${status}`, async () => {
    const ownerReferences = [{ kind: 'StatefulSet', name: 'db', controller: true }];
    const spec = { containers: [{ name: 'app', livenessProbe: { failureThreshold: 1 } }] };
    const old = injectedPod('old', {
      metadata: { name: 'db-0', ownerReferences },
      spec,
      status: { conditions: [{ type: 'Ready', status }] },
    });
    const cluster = clusterWith({
      statefulsets: [{ spec: { updateStrategy: { type } }, status: { updateRevision: 'new' } }],
    });
    const warnings = await readWarnings(
      cluster,
      old,
      { ...move, name: 'db-0', injected: old },
      { revision: undefined },
    );
    assert.match(warnings.find(({ code }) => code === 'bridge-stays')?.hint ?? '', expected);
    assert.equal(await readControllerRefusal(cluster, old, move), undefined);
  });

/** A cluster that returns these lists. The keys are parts of paths. */
function clusterWith(lists: Readonly<Record<string, readonly object[]>>): Cluster {
  const itemsAt = (path: string) => Object.entries(lists).find(([part]) => path.includes(part))?.[1] ?? [];
  return {
    send: ({ path }) => Promise.resolve({ status: 200, body: { items: itemsAt(path) } }),
    follow: () => assert.fail(),
  };
}

const at = (seconds: number): string => new Date(1000 * seconds).toISOString();

function member(kind: string, name: string, readySeconds: number, proxySeconds = readySeconds) {
  const metadata = { name, ownerReferences: [{ kind, name: 'db', controller: true }] };
  const conditions = [{ type: 'Ready', status: 'True', lastTransitionTime: at(readySeconds) }];
  const containerStatuses = [{ name: 'istio-proxy', state: { running: { startedAt: at(proxySeconds) } } }];
  return injectedPod('old', { metadata, status: { conditions, containerStatuses } });
}

const parallel = { minReadySeconds: 120, podManagementPolicy: 'Parallel' };
const surging = (maxSurge: number | string) => ({
  minReadySeconds: 120,
  updateStrategy: { rollingUpdate: { maxSurge } },
});

for (const [what, kind, spec, others, proxySeconds, expected] of [
  ['a parallel StatefulSet', 'StatefulSet', parallel, 1, 990, 'later'],
  ['a DaemonSet', 'DaemonSet', { minReadySeconds: 120 }, 1, 990, 'later'],
  ['a DaemonSet with 20 pods', 'DaemonSet', { minReadySeconds: 120 }, 18, 990, 'now'],
  ['a DaemonSet with maxSurge', 'DaemonSet', surging(1), 1, 990, 'now'],
  ['a DaemonSet with a maxSurge of 0', 'DaemonSet', surging('0%'), 1, 990, 'later'],
  ['an ordered StatefulSet', 'StatefulSet', { minReadySeconds: 120 }, 1, 990, 'now'],
  ['OnDelete', 'StatefulSet', { ...parallel, updateStrategy: { type: 'OnDelete' } }, 1, 990, 'now'],
  ['a pod whose proxy started long ago', 'StatefulSet', parallel, 1, 0, 'now'],
] as const)
  test(`${what}: a proxy restarts ${expected} if another pod has just become ready`, async () => {
    const own = member(kind, 'db-0', 0);
    const old = Array.from({ length: others }, (_, i) => member(kind, `db-${i + 2}`, 0));
    const pods = [own, member(kind, 'db-1', 990, proxySeconds), ...old];
    let nowMs = 1_000_000;
    const cluster = clusterWith({ 'sets?': [{ spec }], '/pods': pods });
    const gate = new RestartGate(cluster, 'shop', () => nowMs);
    assert.equal((await gate.enter(own)).kind, expected);
    assert.equal((await new RestartGate(cluster, 'shop', () => nowMs).enter(own, true)).kind, 'now', 'a rescue');
    nowMs += 112_000;
    assert.equal((await gate.enter(own)).kind, 'now');
  });

test('pods that are not ready do not raise the number of pods that may be unavailable', async () => {
  const own = member('DaemonSet', 'db-0', 0);
  const lost = Array.from({ length: 18 }, (_, i) => ({ ...member('DaemonSet', `lost-${i}`, 0), status: {} }));
  const cluster = clusterWith({
    'sets?': [{ spec: parallel }],
    '/pods': [own, member('DaemonSet', 'db-1', 990), ...lost],
  });
  assert.equal((await new RestartGate(cluster, 'shop', () => 1_000_000).enter(own)).kind, 'later');
});

test('a pod does not move shortly before its own deadline or that of its Job', async () => {
  const ofJob = member('Job', 'db-a', 0);
  const timed = (activeDeadlineSeconds: number) => ({ spec: { activeDeadlineSeconds }, status: { startTime: at(0) } });
  const isRefused = async (each: Pod, job: object): Promise<boolean> =>
    (await readControllerRefusal(clusterWith({ '/jobs?': [job] }), each, move, 60_000)) !== undefined;
  assert.deepEqual(
    [await isRefused(ofJob, timed(600)), await isRefused(ofJob, timed(7200)), await isRefused(ofJob, {})],
    [true, false, false],
  );
  assert.equal(await isRefused({ ...ofJob, ...timed(600) } as unknown as Pod, {}), true);
  const metadata = { ...ofJob.metadata, annotations: drainedAnnotations() };
  const closed = { ...ofJob, metadata, status: { containerStatuses: [{ name: 'istio-proxy', containerID: 'old' }] } };
  assert.equal(await isRefused(closed, timed(600)), false, 'no proxy serves this pod');
});

test('two pods do not wait for each other if their workload shrinks before their restarts', async () => {
  const [first, second] = [member('DaemonSet', 'a', 0), member('DaemonSet', 'b', 0)];
  const pods = [first, second, ...Array.from({ length: 18 }, (_, i) => member('DaemonSet', `db-${i}`, 0))];
  const gate = new RestartGate(clusterWith({ 'sets?': [{ spec: parallel }], '/pods': pods }), 'shop', () => 1_000_000);
  const enterBoth = async () => [(await gate.enter(first)).kind, (await gate.enter(second)).kind];
  assert.deepEqual(await enterBoth(), ['now', 'now']);
  pods.pop();
  assert.deepEqual(await enterBoth(), ['later', 'now']);
});
