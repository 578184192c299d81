import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notDeployment } from '../../core/progress/replace/index.ts';
import { example, ownedBy, podOf } from '../../core/progress/replace/testing/example.ts';
import { type Pod, recordKey } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { injectionStatusKey, replacedKey } from '../../core/workload/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import type { PodHttp } from '../../ports/pod-http.ts';
import { replacePod } from './replace-pod.ts';

test('a refused replacement has the hint of its refusal', async () => {
  const metadata = { namespace: 'shop', name: 'a', uid: '1' };
  const cluster = { send: async () => ({ status: 200, body: { metadata } }), follow: () => assert.fail() };
  const outcome = await replacePod({ cluster, nowMs: () => 0, sleep: async () => {} }, { ...metadata, to: '1-26-0' });
  assert.deepEqual(outcome, { kind: 'refused', ...notDeployment });
});

/** A released pod and its ready successor. The ReplicaSet adopts the pod as soon as that has its label again. */
function released(more: object = {}, isReady = true, isOtherReady = true) {
  const record = {
    uid: 'old',
    deployment: 'web',
    replicaSet: 'web-h1',
    hash: 'h1',
    to: 'b',
    others: 1,
    since: '1970-01-01T00:00:00Z',
    ...more,
  };
  let pod = podOf('old', isReady, {
    labels: { app: 'web' },
    ownerReferences: [],
    annotations: { [replacedKey]: JSON.stringify(record) },
  });
  const others = [
    podOf('other', isOtherReady),
    podOf('new', true, { annotations: { [injectionStatusKey]: '{"revision":"b"}' } }),
  ];
  const { set, replicas } = example({ pod, others });
  const evicted: string[] = [];
  const send: Cluster['send'] = ({ method, path, body }) => {
    const [, , name = ''] = /\/shop\/(\w+)\/?([\w-]*)/.exec(path) ?? [];
    if (method === 'POST') evicted.push(name);
    if (method === 'PATCH')
      pod = podOf('old', true, { ...(body as typeof pod).metadata, ...ownedBy('ReplicaSet', 'web-h1') });
    const list = { items: path.includes('/pods') ? others : [set] };
    return Promise.resolve({ status: 200, body: { old: pod, web: replicas.deployment, 'web-h1': set }[name] ?? list });
  };
  return { cluster: { send, follow: () => assert.fail() }, evicted };
}

const route = '"name": "http.8080"';
const named = '"route_config_name": "http.8080"';
for (const [what, routes, kind, victim, silentPolls = 0] of [
  ['has the routes of the old one', route, 'done', 'old'],
  ['has rejected its routes', '', 'failed', 'new'],
  ['has rejected its routes, and answers late', '', 'failed', 'new', 2],
  ['cannot be reached', undefined, 'done', 'old'],
] as const)
  test(`if the new proxy ${what}, the ${victim} pod is evicted`, async () => {
    const { cluster, evicted } = released();
    let polls = 0;
    const podHttp: PodHttp = ({ pod, path }) => {
      if (routes === undefined || polls < silentPolls) return Promise.reject(new TransientError('forbidden'));
      const loaded = pod === 'old' ? route : routes;
      const body = path.includes('dynamic_route_configs') ? loaded : path.includes('dynamic_listeners') ? named : '';
      return Promise.resolve({ status: 200, body });
    };
    const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
    const outcome = await replacePod({ cluster, podHttp, nowMs: () => 0, sleep: async () => void polls++ }, old);
    assert.deepEqual([outcome.kind, evicted], [kind, [victim]]);
    if (outcome.kind === 'done') assert.equal(outcome.uncheckedBecause, routes === undefined ? 'forbidden' : undefined);
    if (outcome.kind === 'failed') assert.match(outcome.because, /new Envoy lacks the route http\.8080/);
  });

test('the successor of a pod that is not ready is compared with a ready pod', async () => {
  const { cluster, evicted } = released({ isRescue: true }, false);
  const podHttp: PodHttp = ({ pod, path }) => {
    if (pod === 'old') return Promise.reject(new TransientError('connection refused'));
    const routes = pod === 'other' && path.includes('dynamic_route_configs') ? route : '';
    return Promise.resolve({ status: 200, body: path.includes('dynamic_listeners') ? named : routes });
  };
  const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
  const { kind } = await replacePod({ cluster, podHttp, nowMs: () => 0, sleep: async () => {} }, old);
  assert.deepEqual([kind, evicted], ['failed', ['new']]);
});

test('the successor of a pod whose bridge has stayed is compared with the bridge', async () => {
  const { cluster, evicted } = released();
  const proxy = { revision: 'a', image: 'proxy:a' };
  const send: Cluster['send'] = async (request) => {
    const response = await cluster.send(request);
    if (request.method !== 'GET' || !request.path.endsWith('/old')) return response;
    const { metadata, spec, status } = response.body as Pod;
    const annotations = {
      ...metadata.annotations,
      [recordKey]: JSON.stringify({ ...proxy, from: proxy, drained: '1' }),
    };
    const body = {
      metadata: { ...metadata, annotations },
      spec: { ...spec, ephemeralContainers: [{ name: 'fairway-proxy-1' }] },
      status: {
        ...status,
        containerStatuses: [{ name: 'istio-proxy', containerID: '1' }],
        ephemeralContainerStatuses: [{ name: 'fairway-proxy-1', state: { running: {} } }],
      },
    };
    return { ...response, body };
  };
  const podHttp: PodHttp = ({ port, path }) => {
    const routes = port !== 15000 && path.includes('dynamic_route_configs') ? route : '';
    return Promise.resolve({ status: 200, body: path.includes('dynamic_listeners') ? named : routes });
  };
  const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
  const { kind } = await replacePod(
    { cluster: { ...cluster, send }, podHttp, nowMs: () => 0, sleep: async () => {} },
    old,
  );
  assert.deepEqual([kind, evicted], ['failed', ['new']]);
});

test('the only ready pod of a Deployment is not checked, so it is never evicted', async () => {
  const { cluster, evicted } = released({ isRescue: true, others: 0 }, false, false);
  const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
  await replacePod({ cluster, podHttp: () => assert.fail(), nowMs: () => 0, sleep: async () => {} }, old);
  assert.deepEqual(evicted, ['old']);
});

test('a replacement that has begun repeats failed requests, and remembers the defect of its new pod', async () => {
  const { cluster, evicted } = released();
  let nowMs = 0;
  const send: Cluster['send'] = (request) =>
    nowMs === 0 || (request.method === 'POST' && nowMs < 30_000)
      ? Promise.reject(new TransientError('reset'))
      : cluster.send(request);
  const podHttp: PodHttp = ({ pod, path }) => {
    if (nowMs !== 2000) return Promise.reject(new TransientError('no port forwarding'));
    const routes = pod === 'old' && path.includes('dynamic_route_configs') ? route : '';
    return Promise.resolve({ status: 200, body: path.includes('dynamic_listeners') ? named : routes });
  };
  const sleep = async (ms: number) => void (nowMs += ms);
  const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
  const { kind } = await replacePod({ cluster: { ...cluster, send }, podHttp, nowMs: () => nowMs, sleep }, old);
  assert.deepEqual([kind, evicted], ['failed', ['new']]);
});

for (const isRescue of [true, false])
  test(`a continued ${isRescue ? 'rollback does not wait' : 'upgrade waits'} for an old proxy that hangs`, async () => {
    const { cluster } = released({ isRescue });
    const podHttp: PodHttp = ({ pod }) =>
      pod === 'old' ? Promise.reject(new TransientError('hangs')) : Promise.resolve({ status: 200, body: '' });
    const old = { namespace: 'shop', name: 'old', uid: 'old', to: undefined };
    let polls = 0;
    const outcome = await replacePod({ cluster, podHttp, nowMs: () => 0, sleep: async () => void polls++ }, old);
    assert.deepEqual([outcome, polls > 1], [{ kind: 'done', uncheckedBecause: 'hangs' }, !isRescue]);
  });
