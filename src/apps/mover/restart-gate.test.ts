import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { drainedAnnotations } from '../../core/sidecar/handover/testing/pod.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { RestartGate } from './restart-gate.ts';

const unready: Pod = { metadata: { name: 'web-1', labels: { app: 'web' } }, spec: { containers: [] } };
const pod: Pod = { ...unready, status: { conditions: [{ type: 'Ready', status: 'True' }] } };
const services = ['web', 'locked'].map((name) => ({ metadata: { name }, spec: { selector: { app: 'web' } } }));

/** The changes of a move that ends at once. */
async function changesFor(
  isReady: boolean,
  bridge: object = { running: {} },
  how?: 'failed' | 'interrupted',
  restartedMs?: number,
): Promise<readonly string[]> {
  const patched: string[] = [];
  const conditions = [{ type: 'Ready', status: isReady ? 'True' : 'False' }];
  const name = 'fairway-proxy-1';
  const containerStatuses = [{ name: 'istio-proxy', containerID: 'old' }];
  const status = { conditions, containerStatuses, ephemeralContainerStatuses: [{ name, state: bridge }] };
  const annotations = drainedAnnotations(restartedMs);
  const after = {
    metadata: { ...pod.metadata, annotations },
    spec: { ...pod.spec, ephemeralContainers: [{ name }] },
    status,
  };
  const send = ({ method, path, body }: ClusterRequest) => {
    if (path.endsWith('web-1')) return Promise.resolve({ status: 200, body: after });
    if (method === 'GET')
      return Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod] : services } });
    const { publishNotReadyAddresses } = (body as { spec: { publishNotReadyAddresses: boolean } }).spec;
    patched.push(`${path.split('/').at(-1)} ${publishNotReadyAddresses}`);
    return Promise.resolve({ status: path.endsWith('locked') ? 403 : 200, body: { message: 'forbidden' } });
  };
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 0);
  const permission = await gate.enter(pod);
  assert.equal(permission.kind, 'never');
  await gate.finish('web-1', how);
  return patched;
}

test('if a Service may not be changed, the proxy does not restart, and only changed Services are restored', async () => {
  assert.deepEqual(await changesFor(true), ['web true', 'locked true', 'web false']);
});

test('a Service publishes its only pod until that is ready, or has no bridge', async () => {
  assert.deepEqual(await changesFor(false), ['web true', 'locked true']);
  assert.deepEqual(await changesFor(false, { terminated: {} }), ['web true', 'locked true', 'web false']);
  assert.deepEqual(await changesFor(false, { running: {} }, 'failed'), ['web true', 'locked true', 'web false']);
});

test('an interrupted move leaves a ready pod published only if it has ordered the restart', async () => {
  assert.deepEqual(await changesFor(true, { running: {} }, 'interrupted', 1), ['web true', 'locked true']);
  assert.deepEqual(await changesFor(true, { running: {} }, 'interrupted'), ['web true', 'locked true', 'web false']);
});

test('the Service of a single pod is restored when its endpoints say that the pod is ready, or before another pod starts', async () => {
  const [service] = services;
  const cluster = { pods: [pod], services: [service], isServing: false, labels: {}, sent: [] as string[] };
  const send = ({ method, path, body }: ClusterRequest) => {
    if (path.includes('/endpointslices?')) {
      const endpoints = [{ targetRef: { name: 'web-1' }, conditions: { ready: true, serving: cluster.isServing } }];
      return Promise.resolve({ status: 200, body: { items: [{ metadata: { labels: cluster.labels }, endpoints }] } });
    }
    if (method === 'PATCH') {
      const patch = body as { metadata: object; spec: { publishNotReadyAddresses: boolean } };
      cluster.services = [
        { metadata: { ...service?.metadata, ...patch.metadata }, spec: { ...service?.spec, ...patch.spec } },
      ] as typeof services;
      cluster.sent.push(String(patch.spec.publishNotReadyAddresses));
    }
    return Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? cluster.pods : cluster.services } });
  };
  let nowMs = 0;
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => nowMs);
  const enter = async (): Promise<string> => (await gate.enter(pod)).kind;

  assert.deepEqual([await enter(), cluster.sent], ['later', ['true']]);
  nowMs += 5000;
  cluster.pods = [pod, { ...unready, metadata: { ...pod.metadata, name: 'web-2' } }];
  assert.deepEqual([await enter(), cluster.sent], ['later', ['true', 'false']]);
  cluster.pods = [pod];
  assert.equal(await enter(), 'later');
  nowMs += 5000;
  assert.equal(await enter(), 'later', 'the controller has not seen the change of the Service');
  cluster.labels = { 'fairway.dev/published-at': '5' };
  assert.equal(await enter(), 'now');
  await gate.leave('web-1');
  assert.deepEqual(cluster.sent, ['true', 'false', 'true']);
  cluster.isServing = true;
  await gate.leave('web-1');
  assert.deepEqual(cluster.sent, ['true', 'false', 'true', 'false']);
});

test('a pod whose Service has another pod that never gets ready keeps its bridge', async () => {
  const other = { ...unready, metadata: { ...pod.metadata, name: 'web-2' } };
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod, other] : services } });
  let nowMs = 0;
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => nowMs);
  assert.equal((await gate.enter(pod)).kind, 'later');
  nowMs += 10 * 60_000;
  const permission = await gate.enter(pod);
  assert.match(permission.kind === 'blocked' ? permission.because : '', /Service web can take its requests, and web-2/);
});

test('a pod waits for two hours while the other pods of its Service are replaced one by one', async () => {
  let minutes = 0;
  const other = () => ({ ...unready, metadata: { ...pod.metadata, name: `other-${minutes}` } });
  const send = ({ path }: ClusterRequest) =>
    Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod, other()] : services } });
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => minutes * 60_000);
  while (minutes < 200 && (await gate.enter(pod)).kind === 'later') minutes += 4;
  assert.equal(minutes, 120);
});

test('a call that continues a move restores the Service that an interrupted call has published', async () => {
  const published = { name: 'web', annotations: { 'fairway.dev/published-for': 'web-1' } };
  const sent: unknown[] = [];
  let conditions = [{ type: 'Ready', status: 'False' }];
  const send = ({ method, path, body }: ClusterRequest) => {
    if (method === 'PATCH') sent.push(body);
    const record = JSON.stringify({ revision: 'b', image: 'b', from: { revision: 'a', image: 'a' }, call: 'x' });
    const annotations = { 'fairway.dev/moved-proxy': record };
    const moving = { ...pod, metadata: { ...pod.metadata, annotations }, status: { conditions } };
    const items = path.endsWith('pods') ? [moving] : [{ metadata: published }];
    return Promise.resolve({ status: 200, body: path.endsWith('web-1') ? moving : { items } });
  };
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 0);
  await gate.restoreAll();
  assert.deepEqual(sent, []);
  conditions = [{ type: 'Ready', status: 'True' }];
  await gate.finish('web-1');
  const metadata = { labels: { 'fairway.dev/published-at': null }, annotations: { 'fairway.dev/published-for': null } };
  assert.deepEqual(sent, [{ metadata, spec: { publishNotReadyAddresses: false } }]);
});

test('a restart that begins long after the Service has published the pod delays roll-outs again', async () => {
  const annotations = { 'fairway.dev/published-for': 'web-1' };
  const service = {
    metadata: { name: 'web', labels: { 'fairway.dev/published-at': '100' }, annotations },
    spec: { selector: { app: 'web' }, publishNotReadyAddresses: true },
  };
  const sent: unknown[] = [];
  const send = ({ method, path, body }: ClusterRequest) => {
    if (method === 'PATCH') sent.push(body);
    return Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod] : [service] } });
  };
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 155_000);
  assert.equal((await gate.enter(pod)).kind, 'now');
  const metadata = { labels: { 'fairway.dev/published-at': '155' }, annotations };
  assert.deepEqual(sent, [{ metadata, spec: { publishNotReadyAddresses: true } }]);
});

const entry = { metadata: { name: 'details' }, spec: { workloadSelector: { labels: { app: 'web' } } } };
const ownerReferences = [{ kind: 'ReplicaSet', name: 'web-abc', controller: true }];
const replica = (name: string, more: object = {}, of = pod): Pod => ({
  ...of,
  metadata: { ...pod.metadata, name, ...more },
});
for (const [what, entries, pods, expected] of [
  ['two pods of a ServiceEntry', [entry], [pod, replica('web-2')], ['never', 'never']],
  [
    'a pod that a ServiceEntry selects by a label of istiod',
    [{ ...entry, spec: { workloadSelector: { labels: { app: 'web', 'topology.istio.io/cluster': 'eu' } } } }],
    [pod],
    ['never'],
  ],
  ['an unready pod of a ServiceEntry', [entry], [unready], ['now']],
  ['pods beside a ServiceEntry without a selector', [{ ...entry, spec: {} }], [pod, replica('web-2')], ['now', 'now']],
  ['a pod without the right to list ServiceEntries', undefined, [pod], ['now']],
  ['replicas without a Service', [], ['a', 'b'].map((name) => replica(name, { ownerReferences })), ['now', 'later']],
] as const)
  test(`the proxies of ${what} may restart: ${expected.join(', ')}`, async () => {
    const send = ({ method, path }: ClusterRequest) => {
      assert.equal(method, 'GET');
      const items = { pods, services: [], serviceentries: entries }[path.split('/').at(-1) ?? ''];
      return Promise.resolve({ status: items === undefined ? 403 : 200, body: { items } });
    };
    const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 0);
    const permissions = await Promise.all(pods.map((each) => gate.enter(each)));
    assert.deepEqual(
      permissions.map(({ kind }) => kind),
      expected,
    );
  });

test('no Service publishes a pod that was not ready before', async () => {
  const send = ({ method, path }: ClusterRequest) => {
    assert.equal(method, 'GET');
    return Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [unready] : services } });
  };
  const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => 0);
  assert.equal((await gate.enter(unready)).kind, 'now');
});

for (const [what, isOwn, expected] of [
  ['a restart that only an annotation reports', false, 'blocked'],
  ['the restarts of the same call', true, 'later'],
] as const)
  test(`after ten minutes, a pod that waits for ${what} gets: ${expected}`, async () => {
    let nowMs = 0;
    const other = (): Pod => {
      const record = { revision: 'b', image: 'b', from: { revision: 'a', image: 'a' }, restartedMs: nowMs };
      return replica('web-2', { annotations: { 'fairway.dev/moved-proxy': JSON.stringify(record) } }, unready);
    };
    const send = ({ path }: ClusterRequest) =>
      Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod, other()] : services } });
    const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => nowMs);
    if (isOwn) await gate.enter(other());
    assert.equal((await gate.enter(pod)).kind, 'later');
    nowMs += 10 * 60_000;
    assert.equal((await gate.enter(pod)).kind, expected);
    await gate.finish('web-1');
    assert.equal((await gate.enter(pod)).kind, 'later', 'the next move of the pod waits again');
  });

for (const [list, containerID, nowMs, expected] of [
  ['containerStatuses', 'old', 100_000, 'later'],
  ['initContainerStatuses', 'old', 100_000, 'later'],
  ['initContainerStatuses', 'new', 2000, 'now'],
  ['initContainerStatuses', 'old', 200_000, 'now'],
] as const)
  test(`${nowMs} ms after another call has restarted a ready replica with the ${containerID} proxy in ${list}: ${expected}`, async () => {
    const annotations = drainedAnnotations(1);
    const other = {
      metadata: { ...pod.metadata, name: 'web-2', annotations },
      spec: { terminationGracePeriodSeconds: 120 },
      status: { ...pod.status, [list]: [{ name: 'istio-proxy', containerID, restartCount: 0 }] },
    };
    const send = ({ path }: ClusterRequest) =>
      Promise.resolve({ status: 200, body: { items: path.endsWith('pods') ? [pod, other] : services } });
    const gate = new RestartGate({ send, follow: () => assert.fail() }, 'shop', () => nowMs);
    assert.equal((await gate.enter(pod)).kind, expected);
  });
