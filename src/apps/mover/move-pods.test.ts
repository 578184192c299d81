import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { type Pod, usualPolicy } from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { movePods } from './move-pods.ts';
import { ProvenProxies } from './proven-proxies.ts';
import { RestartGate } from './restart-gate.ts';
import { StartLimit } from './start-limit.ts';

const podNamed = (name: string): Pod => ({ metadata: { name }, spec: { containers: [] } });

const destination = { revision: 'b', image: 'b', address: 'b' };

async function resultsOf(
  send: Cluster['send'],
  pods: readonly Pod[],
  rescued: boolean | readonly string[] = false,
  parallel = 1,
): Promise<readonly string[]> {
  const cluster = { send, follow: () => assert.fail() };
  const gate = new RestartGate(cluster, 'shop', () => 0);
  const context = {
    cluster,
    gate,
    starts: new StartLimit(),
    podHttp: () => assert.fail(),
    policy: usualPolicy,
    proven: new ProvenProxies(),
    nowMs: () => 0,
    sleep: () => setImmediate(),
  };
  const isRescued = ({ metadata }: Pod) => (typeof rescued === 'boolean' ? rescued : rescued.includes(metadata.name));
  const moves = pods.map((pod) => ({
    pod,
    move: { namespace: 'shop', name: pod.metadata.name, destination, injected: pod, isRescue: isRescued(pod) },
  }));
  const results: string[] = [];
  const onResult = (pod: string, { kind }: { readonly kind: string }): void => void results.push(`${pod}: ${kind}`);
  const { signal } = new AbortController();
  await movePods(context, moves, { parallel, signal, onStep: () => {}, onResult });
  return results;
}

test('a pod whose move the cluster refuses does not stop the moves of other pods', async () => {
  const send: Cluster['send'] = ({ path }) =>
    Promise.resolve({ status: path.endsWith('refused') ? 403 : 404, body: { message: 'forbidden' } });
  assert.deepEqual(await resultsOf(send, ['refused', 'deleted'].map(podNamed)), ['refused: stopped', 'deleted: gone']);
});

test('a pod near its deadline is skipped when its turn comes, but one that has ended counts as gone', async () => {
  const timed = { spec: { containers: [], activeDeadlineSeconds: 60 }, status: { startTime: '1970-01-01T00:00:00Z' } };
  const pods = ['runs', 'failed', 'deleted'].map((name) => ({ metadata: { name }, ...timed }) as unknown as Pod);
  const present: Readonly<Record<string, unknown>> = {
    runs: pods[0],
    failed: { ...pods[1], status: { phase: 'Failed' } },
  };
  const send: Cluster['send'] = ({ path }) => {
    const body = present[path.split('/').at(-1) ?? ''];
    return Promise.resolve(body === undefined ? { status: 404, body: {} } : { status: 200, body });
  };
  assert.deepEqual(await resultsOf(send, pods), ['runs: skipped', 'failed: gone', 'deleted: gone']);
});

test('a pod that has failed before its turn does not stop the others of its workload', async () => {
  const movedEarlier = { revision: 'c', image: 'c', call: 'earlier' };
  const pods = ['first', 'second'].map((name) => ({
    ...replica(name, 'job', movedEarlier),
    status: { phase: 'Failed' },
  }));
  const send: Cluster['send'] = () => Promise.resolve({ status: 200, body: pods[0] });
  assert.deepEqual(await resultsOf(send, pods), ['first: gone', 'second: gone']);
});

const replica = (name: string, owner: string, record?: object): Pod => ({
  metadata: {
    name,
    ownerReferences: [{ kind: 'ReplicaSet', name: owner, controller: true }],
    annotations: { 'fairway.dev/moved-proxy': JSON.stringify({ from: { revision: 'a', image: 'a' }, ...record }) },
  },
  spec: { containers: [] },
});

const returned: Pod = {
  metadata: { ...replica('other', 'web').metadata, annotations: { 'sidecar.istio.io/status': '{"revision":"b"}' } },
  spec: { containers: [], ephemeralContainers: [{ name: 'fairway-proxy-1' }] },
};

const unfinished = replica('other', 'web', { ...destination, call: 'x' });
const running = { name: 'fairway-proxy-1', state: { running: {} } };
const moving: Pod = { ...unfinished, spec: returned.spec, status: { ephemeralContainerStatuses: [running] } };

const onBridge = (name: string, record: object): Pod => ({
  metadata: replica(name, 'web', { call: 'x', drained: 'own', ...record }).metadata,
  spec: { ...returned.spec, containers: [{ name: 'app', readinessProbe: {} }, { name: 'istio-proxy' }] },
  status: { ...moving.status, containerStatuses: [{ name: 'istio-proxy', containerID: 'own' }] },
});

for (const [what, other, isRescue, expected] of [
  ['a replica that has returned to its first revision', returned, false, 'skipped'],
  ['a moved replica', replica('other', 'web', destination), false, 'skipped'],
  ['a moved replica, on the way back', replica('other', 'web', destination), true, 'gone'],
  ['a replica that still moves', moving, false, 'gone'],
  ['a replica whose bridge has stayed', onBridge('other', destination), false, 'skipped'],
  ['a replica whose proxy restarts', onBridge('other', { ...destination, restartedMs: 1 }), false, 'gone'],
  ['a replica whose move has stopped after its bridge', unfinished, false, 'skipped'],
  ['a replica that has not moved', replica('other', 'web'), false, 'gone'],
  ['a moved pod of another workload', replica('other', 'db', destination), false, 'gone'],
] as const)
  test(`a pod ${expected === 'skipped' ? 'does not begin' : 'begins'} beside ${what}, which is not ready`, async () => {
    const send: Cluster['send'] = ({ path }) =>
      Promise.resolve({ status: path.endsWith('/pods') ? 200 : 404, body: { items: [other] } });
    assert.deepEqual(await resultsOf(send, [replica('next', 'web')], isRescue), [`next: ${expected}`]);
  });

for (const [what, readinessProbe, isRescue, expected] of [
  ['with a readiness probe', {}, false, 'skipped'],
  ['without one', undefined, false, 'stopped'],
  ['on the way back', {}, true, 'stopped'],
] as const)
  test(`the second replica ${what} ${expected === 'skipped' ? 'waits' : 'does not wait'} for the first`, async () => {
    const spec = { containers: [{ name: 'app', ...(readinessProbe && { readinessProbe }) }] };
    const pods = ['web-1', 'web-2'].map((name) => ({ ...replica(name, 'web'), spec }));
    const send: Cluster['send'] = () => Promise.resolve({ status: 403, body: {} });
    assert.deepEqual((await resultsOf(send, pods, isRescue, 2)).toSorted(), ['web-1: stopped', `web-2: ${expected}`]);
  });

test('two replicas whose bridges have crashed do not keep each other from moving', async () => {
  const items = ['web-1', 'web-2']
    .map((name) => onBridge(name, destination))
    .map((pod) => ({ ...pod, status: { ...pod.status, ephemeralContainerStatuses: [] } }));
  const send: Cluster['send'] = ({ path }) =>
    Promise.resolve({ status: path.endsWith('/pods') ? 200 : 404, body: { items } });
  assert.deepEqual(await resultsOf(send, items), ['web-1: gone', 'web-2: gone']);
});

test('a rescue does not wait for the trial of another replica', async () => {
  const pods = ['web-1', 'web-2'].map((name) => onBridge(name, { revision: 'c', image: 'c' }));
  const send: Cluster['send'] = () => Promise.resolve({ status: 403, body: {} });
  assert.deepEqual((await resultsOf(send, pods, ['web-2'], 2)).toSorted(), ['web-1: stopped', 'web-2: stopped']);
});

for (const [revision, expected] of [
  ['b', 'stopped'],
  ['c', 'skipped'],
] as const)
  test(`on the way to b, the second replica with a bridge of ${revision} is ${expected} if the first fails`, async () => {
    const pods = ['web-1', 'web-2'].map((name) => onBridge(name, { revision, image: revision }));
    const send: Cluster['send'] = () => Promise.resolve({ status: 403, body: {} });
    assert.deepEqual((await resultsOf(send, pods, false, 2)).toSorted(), ['web-1: stopped', `web-2: ${expected}`]);
  });
