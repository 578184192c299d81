import assert from 'node:assert/strict';
import { test } from 'node:test';
import { nodeSubsetService } from './node-subsets.ts';
import type { Pod } from './pod.ts';
import { entryObstacle, restartPermission } from './restart.ts';

const labels = { app: 'web', tier: 'front' };
const status = { conditions: [{ type: 'Ready', status: 'True' }] };
const pod: Pod = { metadata: { name: 'web', labels }, spec: { containers: [] }, status };
const many = <T>(length: number, make: (name: string) => T): T[] => Array.from({ length }, (_, i) => make(`x${i}`));
const servicesFor = (count: number) => many(count, (name) => ({ metadata: { name }, spec: { selector: labels } }));
const state = { restarting: new Set<string>(), nowMs: 0 };

test('the record of another pod is read once for all Services', () => {
  let reads = 0;
  const annotations = new Proxy({}, { get: () => void reads++ });
  const pods = many(40, (name): Pod => ({ metadata: { name, labels, annotations }, spec: pod.spec }));
  assert.equal(restartPermission(pod, { ...state, pods, services: servicesFor(400) }).kind, 'alone');
  assert.equal(reads, 40);
});

for (const [services, expected] of [
  [100, 'now'],
  [101, 'never'],
] as const)
  test(`a pod with ${services} Services among 5,000 pods may restart: ${expected}`, () => {
    const permission = restartPermission(pod, {
      ...state,
      pods: many(5000, (name) => ({ ...pod, metadata: { name, labels } })),
      services: servicesFor(services),
    });
    assert.equal(permission.kind, expected);
  });

for (const [key, expected] of [
  ['statefulset.kubernetes.io/pod-name', 'publish'],
  ['apps.kubernetes.io/pod-index', 'publish'],
  ['batch.kubernetes.io/job-completion-index', 'publish'],
  ['topology.kubernetes.io/zone', 'now'],
] as const)
  test(`a pod whose replica differs in ${key} may restart: ${expected}`, () => {
    const replica = (name: string): Pod => ({ ...pod, metadata: { name, labels: { ...labels, [key]: name } } });
    const namespace = { ...state, pods: [replica('1')], services: servicesFor(1) };
    assert.equal(restartPermission(replica('0'), namespace).kind, expected);
  });

for (const [what, own] of [
  ['another workload', { ...labels, version: 'v2' }],
  ['the same workload', { ...labels, version: 'v1' }],
] as const)
  test(`a pod waits while the mover replaces a ready pod of ${what} in its Service`, () => {
    const replaced = { ...pod, metadata: { name: 'old', labels: own, annotations: { 'fairway.dev/replaced': '{}' } } };
    const moving = { ...pod, metadata: { name: 'web', labels: { ...labels, version: 'v1' } } };
    const permission = restartPermission(moving, { ...state, pods: [replaced], services: servicesFor(1) });
    assert.deepEqual(permission, { kind: 'alone', service: 'Service x0', other: 'old' });
  });

test('an ExternalName Service with a selector is not published', () => {
  const services = [{ metadata: { name: 'alias' }, spec: { type: 'ExternalName', selector: labels } }];
  assert.equal(restartPermission(pod, { ...state, pods: [pod], services }).kind, 'now');
});

test('a ServiceEntry for the pods of one node keeps only their bridges', () => {
  const entry = {
    metadata: { name: 'local' },
    spec: { workloadSelector: { labels: { 'kubernetes.io/hostname': 'a' } } },
  };
  const isKept = (nodeName: string) =>
    entryObstacle({ ...pod, spec: { ...pod.spec, nodeName } }, [entry]) !== undefined;
  assert.deepEqual([isKept('a'), isKept('b')], [true, false]);
});

for (const [what, announcedMs, startedSeconds, nowSeconds, isReady, expected] of [
  ['has just started after a long hook', 0, 90, 91, true, 'later'],
  ['is not ready yet after a long hook', 0, 90, 92, false, 'later'],
  ['does not run yet after a long hook', 0, undefined, 92, false, 'later'],
  ['has settled after a long hook', undefined, 90, 93, true, 'now'],
  ['has run for a minute since its call was killed', 0, 90, 151, true, 'now'],
  ['crashes long after its call was killed', 0, 900, 901, true, 'now'],
] as const)
  test(`a pod may restart beside a replica whose proxy ${what}: ${expected}`, () => {
    const proxy = { revision: 'a', image: 'a' };
    const record = JSON.stringify({ ...proxy, from: proxy, announcedMs, restartedMs: 0 });
    const running = startedSeconds && { running: { startedAt: new Date(1000 * startedSeconds).toISOString() } };
    const replica: Pod = {
      metadata: { name: 'other', labels, annotations: { 'fairway.dev/moved-proxy': record } },
      spec: { containers: [], terminationGracePeriodSeconds: 120 },
      status: {
        ...(isReady ? status : {}),
        containerStatuses: [{ name: 'istio-proxy', state: running ?? {} }],
      },
    };
    const namespace = {
      ...state,
      pods: [replica, { ...pod, metadata: { name: 'third', labels } }],
      services: servicesFor(1),
      nowMs: 1000 * nowSeconds,
    };
    assert.equal(restartPermission(pod, namespace).kind, expected);
  });

for (const [host, subsetNode, otherNode, expected] of [
  ['x0', 'a', 'b', 'publish'],
  ['x0.shop.svc.cluster.local', 'a', 'b', 'publish'],
  ['*.shop.svc.cluster.local', 'a', 'b', 'publish'],
  ['x0', 'a', 'a', 'now'],
  ['x0', 'b', 'b', 'now'],
  ['*.local', 'a', 'b', 'publish'],
  ['other', 'a', 'b', 'now'],
  ['x0.other.svc.cluster.local', 'a', 'b', 'now'],
  ['*.other.svc.cluster.local', 'a', 'b', 'now'],
  ['*.example.test', 'a', 'b', 'now'],
] as const)
  test(`pod on node a, replica on node ${otherNode}, subset of ${host} for node ${subsetNode}: the permission is ${expected}`, () => {
    const on = (name: string, nodeName: string): Pod => ({
      metadata: { name, labels },
      spec: { ...pod.spec, nodeName },
      status,
    });
    const rule = { spec: { host, subsets: [{ labels: { 'kubernetes.io/hostname': subsetNode } }] } };
    const nodeSubsets = [nodeSubsetService(rule, on('web', 'a'), 'shop') ?? []].flat();
    const known = { ...state, pods: [on('replica', otherNode)], services: servicesFor(1), nodeSubsets };
    assert.equal(restartPermission(on('web', 'a'), known).kind, expected);
  });

test("subsets and ServiceEntries are compared without a copy of the pod's labels", () => {
  const unlisted = new Proxy(labels, { ownKeys: () => assert.fail('all labels were read') });
  const large: Pod = { metadata: { name: 'web', labels: unlisted }, spec: { ...pod.spec, nodeName: 'a' }, status };
  const selector = { labels: { app: 'web', 'kubernetes.io/hostname': 'a' } };
  assert.equal(nodeSubsetService({ spec: { host: 'web', subsets: [selector] } }, large, 'shop'), 'web');
  assert.notEqual(entryObstacle(large, [{ metadata: { name: 'x' }, spec: { workloadSelector: selector } }]), undefined);
});
