import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { readFailingProxies, readFailingRevisions } from './failing-proxies.ts';
import { listServer } from './testing/list-server.ts';

for (const [key, name, reason, count] of [
  ['initContainerStatuses', 'istio-init', 'ImagePullBackOff', 1],
  ['containerStatuses', 'istio-proxy', 'ErrImagePull', 1],
  ['containerStatuses', 'istio-proxy', 'PodInitializing', 0],
  ['containerStatuses', 'app', 'ErrImagePull', 0],
] as const)
  test(`${name} waits with ${reason}: ${count} warnings`, async () => {
    const pod = { metadata: { name: 'web' }, status: { [key]: [{ name, state: { waiting: { reason } } }] } };
    assert.equal((await readFailingProxies(listServer({ pods: [pod] }))).length, count);
  });

const crashed = { terminated: { exitCode: 1 } };

function podWith(status: object, more: object = {}): object {
  const annotations = { 'sidecar.istio.io/status': '{"revision":"new"}', ...more };
  return {
    metadata: { name: 'web', namespace: 'shop', annotations },
    status: { initContainerStatuses: [{ name: 'istio-init', ...status }] },
  };
}

for (const [what, status, codes] of [
  ['has crashed', { state: crashed }, 'proxy-failing'],
  [
    'waits for its restart',
    { state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState: crashed },
    'proxy-failing',
  ],
  ['was evicted', { state: { terminated: { exitCode: 137, reason: 'ContainerStatusUnknown' } } }, ''],
  ['cannot be created', { state: { waiting: { reason: 'CreateContainerError' } } }, 'proxy-failing'],
  ['has succeeded after a crash', { state: { terminated: { exitCode: 0 } }, lastState: crashed }, ''],
  ['is ready after a crash', { state: { running: {} }, lastState: crashed, ready: true }, ''],
] as const)
  test(`a container of Istio that ${what}: ${codes || 'no warning'}`, async () => {
    const problems = await readFailingProxies(listServer({ pods: [podWith(status)] }));
    assert.equal(problems.map(({ code }) => code).join(), codes);
  });

test('only a revision whose proxy fails is reported, and only once', async () => {
  const cluster = listServer({ pods: [podWith({ state: crashed }), podWith({ state: crashed })] });
  const pathsOf = async (revision: string) =>
    (await readFailingRevisions(cluster, new Set([revision]))).map(({ path }) => path);
  assert.deepEqual([await pathsOf('new'), await pathsOf('old')], [['new'], []]);
});

const proxy = (status: object) => ({ name: 'istio-proxy', ...status });
const exited = { terminated: { exitCode: 0 } };

function withEvent(event: object, phase: string, pod: object): ApiServer {
  const events = [{ metadata: { name: 'e', namespace: 'shop' }, ...event }];
  return { send: (request) => listServer({ events, pods: request.path.includes(phase) ? [pod] : [] }).send(request) };
}

const ofProxy = { name: 'web', fieldPath: 'spec.containers{istio-proxy}' };
const moving = {
  'fairway.dev/moved-proxy': '{"revision":"new","image":"new","from":{"revision":"old","image":"old"},"call":"1"}',
};

for (const [what, involvedObject, status, count, annotations] of [
  ['crashes', ofProxy, proxy({ state: crashed }), 1],
  ['has exited with 0 and was restarted', ofProxy, proxy({ state: {}, lastState: exited }), 1],
  ['restarts in a move', ofProxy, proxy({ state: {}, lastState: exited }), 0, moving],
  ['crashes in a move', ofProxy, proxy({ state: {}, lastState: crashed }), 1, moving],
  ['has recovered', ofProxy, proxy({ lastState: crashed, ready: true }), 0],
  ['has ended with its Job', ofProxy, proxy({ state: exited, lastState: crashed }), 0],
  [
    'has no Event, but its application',
    { ...ofProxy, fieldPath: 'spec.containers{app}' },
    proxy({ state: crashed }),
    0,
  ],
  ['has no Event, but that of another pod', { ...ofProxy, name: 'db' }, proxy({ state: crashed }), 0],
] as const)
  test(`the proxy of a running pod ${what}: ${count} warnings`, async () => {
    const pod = { ...podWith({}, annotations), status: { containerStatuses: [status] } };
    const cluster = withEvent({ reason: 'BackOff', involvedObject }, 'Running', pod);
    assert.equal((await readFailingProxies(cluster)).length, count);
    assert.equal((await readFailingRevisions(cluster, new Set(['new']))).length, count);
  });

for (const [count, warnings] of [
  [25, 1],
  [3, 0],
] as const)
  test(`a crashed proxy has only ${count} failed probes as Events: ${warnings} warnings`, async () => {
    const pod = { ...podWith({}), status: { containerStatuses: [proxy({ state: crashed })] } };
    const cluster = withEvent({ reason: 'Unhealthy', count, involvedObject: ofProxy }, 'Running', pod);
    assert.equal((await readFailingProxies(cluster)).length, warnings);
  });

for (const [container, job, messages] of [
  ['istio-init', 'report', ['a pod is not ready, because its container istio-init fails with the image proxy:new']],
  ['istio-proxy', 'report', []],
  ['istio-init', 'other', []],
] as const)
  test(`${container} has ended with an error in a failed pod, and the Job ${job} has failed: ${messages.length} warnings`, async () => {
    const ownerReferences = [{ kind: 'Job', name: 'report', controller: true }];
    const pod = {
      metadata: { name: 'report-x', namespace: 'shop', ownerReferences },
      spec: { initContainers: [{ name: container, image: 'proxy:new' }] },
      status: { initContainerStatuses: [{ name: container, image: 'proxy:old', state: crashed }] },
    };
    const cluster = withEvent(
      { reason: 'PodFailurePolicy', involvedObject: { kind: 'Job', name: job } },
      'Failed',
      pod,
    );
    assert.deepEqual(
      (await readFailingProxies(cluster)).map(({ message }) => message),
      messages,
    );
  });

for (const [status, codes] of [
  [400, 'proxy-failing,events-unread'],
  [403, 'proxy-failing'],
] as const)
  test(`the list of Events fails with ${status}: ${codes}`, async () => {
    const { send } = listServer({ pods: [podWith({ state: crashed })] });
    const cluster: ApiServer = {
      send: (request) => (request.path.includes('/events') ? Promise.resolve({ status, body: {} }) : send(request)),
    };
    for (const problems of [await readFailingProxies(cluster), await readFailingRevisions(cluster, new Set(['new']))])
      assert.equal(problems.map(({ code }) => code).join(), codes);
  });
