import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultConfigText, defaultValuesText } from '../../core/sidecar/inject/index.ts';
import type { Log } from '../../ports/log.ts';
import { injectRoute } from './inject-route.ts';
import { followInjectors } from './injector-configs.ts';
import type { ReviewResult } from './review-result.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const values = defaultValuesText({
  image: 'example.test/proxy:2',
  discovery: 'istiod-b-2.istio-system.svc:15012',
  revision: 'b-2',
});
const injectorMap = {
  metadata: { uid: 'i', name: 'istio-sidecar-injector-b-2' },
  data: { config: defaultConfigText(), values },
};
const meshMap = {
  metadata: { uid: 'm', name: 'istio-b-2' },
  data: { mesh: 'defaultConfig:\n  discoveryAddress: istiod-b-2.istio-system.svc:15012\n' },
};
const node = (kubeletVersion: string) => ({
  metadata: { uid: kubeletVersion, name: kubeletVersion },
  status: { nodeInfo: { kubeletVersion } },
});

function start(revisions = ['b-2']) {
  const cluster = fakeCluster();
  const lines: string[] = [];
  const line = (_fields: object, message: string): void => void lines.push(message);
  const log: Log = { debug: line, info: line, warn: line, error: line };
  const injectors = followInjectors(cluster, revisions, log);
  const { reviewer } = injectRoute({ injectors, lifecycle: () => ({}), compat: 'fairway', log });
  return { cluster, injectors, lines, reviewer };
}

function startComplete(revisions?: string[]) {
  const started = start(revisions);
  started.cluster.put('configmaps/istio-sidecar-injector-b-2', injectorMap);
  started.cluster.put('configmaps/istio-b-2', meshMap);
  started.cluster.put('nodes', node('v1.36.1'));
  started.cluster.sync();
  return started;
}

const review = (metadata: object, changes: object = {}): object => ({
  apiVersion: 'admission.k8s.io/v1',
  kind: 'AdmissionReview',
  request: {
    uid: 'u',
    operation: 'CREATE',
    resource: { group: '', resource: 'pods' },
    namespace: 'shop',
    object: {
      metadata: { name: 'web', ...metadata },
      spec: { containers: [{ name: 'app', image: 'example.test/app:1' }] },
    },
    ...changes,
  },
});

function answered(reviewed: ReviewResult | undefined): Extract<ReviewResult, { kind: 'answered' }> {
  assert.ok(reviewed?.kind === 'answered');
  return reviewed;
}

test('the pods of a revision are rejected with the reason until both of its ConfigMaps exist', () => {
  const { cluster, reviewer } = start();
  const rejection = () => answered(reviewer('b-2')?.review(review({}))).answer.rejection;
  const reason = /b-2 has no valid .* istio-sidecar-injector-b-2 and istio-b-2 in istio-system.*give-back b-2/;
  assert.match(rejection() ?? '', reason);
  const before = reviewer('b-2')?.dependencies;
  cluster.put('configmaps/istio-sidecar-injector-b-2', injectorMap);
  assert.match(rejection() ?? '', reason);
  cluster.put('configmaps/istio-b-2', meshMap);
  assert.equal(rejection(), undefined);
  assert.notDeepEqual(reviewer('b-2')?.dependencies, before);
  assert.equal(reviewer('c-3'), undefined);
});

test('a revision without ConfigMaps stops neither the server nor another revision', () => {
  const { injectors, reviewer } = startComplete(['a-1', 'b-2']);
  const verdicts = ['a-1', 'b-2'].map((revision) => answered(reviewer(revision)?.review(review({}))).verdict);
  assert.deepEqual([injectors.ready(), verdicts], [true, ['refuse', 'inject']]);
});

test('a server is ready although one of its revisions was uninstalled, and logs that once', () => {
  const { cluster, injectors, lines } = start();
  assert.equal(injectors.ready(), false);
  cluster.sync();
  assert.deepEqual([injectors.ready(), injectors.ready()], [true, true]);
  assert.deepEqual(lines, ['this revision has no valid injector configuration, so its pods cannot be injected']);
});

test('a server without any valid configuration is not ready while one is invalid, so that older replicas stay', () => {
  const { cluster, injectors } = start();
  const invalid = { ...injectorMap, data: { config: '[', values } };
  cluster.put('configmaps/istio-sidecar-injector-b-2', invalid);
  cluster.put('configmaps/istio-b-2', meshMap);
  cluster.sync();
  assert.equal(injectors.ready(), false);
  cluster.put('configmaps/istio-sidecar-injector-b-2', injectorMap);
  cluster.put('configmaps/istio-sidecar-injector-b-2', invalid);
  assert.equal(injectors.ready(), true);
});

test('a pod gets the proxy image and the control plane of the same revision', () => {
  const { reviewer } = startComplete();
  const { answer, verdict } = answered(reviewer('b-2')?.review(review({})));
  assert.equal(verdict, 'inject');
  const patch = JSON.stringify(answer.patch);
  assert.match(patch, /example\.test\/proxy:2/);
  assert.match(patch, /istiod-b-2\.istio-system\.svc:15012/);
});

test('parameters of the URL become environment variables of the proxy', () => {
  const { reviewer } = startComplete();
  const patch = JSON.stringify(answered(reviewer('b-2/cluster/east/net/n--slash--1')?.review(review({}))).answer.patch);
  assert.match(patch, /"ISTIO_META_CLUSTER_ID","value":"east"/);
  assert.match(patch, /"ISTIO_META_NETWORK","value":"n\/1"/);
});

test('if one node is old, all pods get classic sidecars', () => {
  const { cluster, reviewer } = startComplete();
  const isNative = (): boolean =>
    JSON.stringify(answered(reviewer('b-2')?.review(review({}))).answer.patch).includes('"restartPolicy":"Always"');
  assert.equal(isNative(), true);
  cluster.put('nodes', node('v1.32.9'));
  assert.equal(isNative(), false);
  cluster.remove('nodes', 'v1.32.9');
  assert.equal(isNative(), true);
});

test('ProxyConfig resources configure the proxy, and a change applies to the next pod', () => {
  const { cluster, reviewer } = startComplete();
  const patch = (): string => JSON.stringify(answered(reviewer('b-2')?.review(review({}))).answer.patch);
  const before = reviewer('b-2')?.dependencies;
  cluster.put('proxyconfigs', {
    metadata: { uid: 'p', name: 'p', namespace: 'shop' },
    spec: { environmentVariables: { MINE: 'yes' } },
  });
  assert.match(patch(), /"name":"MINE","value":"yes"/);
  assert.notDeepEqual(reviewer('b-2')?.dependencies, before);
  cluster.remove('proxyconfigs', 'p');
  assert.doesNotMatch(patch(), /MINE/);
});

const others: readonly (readonly [name: string, body: object, verdict: string, refused: boolean])[] = [
  ['opted out', review({ annotations: { 'sidecar.istio.io/inject': 'false' } }), 'skip', false],
  ['an invalid annotation', review({ annotations: { 'fairway.dev/proxy-lifecycle': 'nonsense' } }), 'refuse', true],
  ['not a pod', review({}, { object: 'nothing' }), 'pass', true],
  ['DELETE', review({}, { operation: 'DELETE', object: null }), 'pass', false],
];
for (const [name, body, verdict, refused] of others)
  test(`inject: ${name}`, () => {
    const reviewed = answered(startComplete().reviewer('b-2')?.review(body));
    assert.deepEqual([reviewed.verdict, reviewed.answer.rejection !== undefined], [verdict, refused]);
    if (refused) assert.deepEqual(reviewed.answer.patch, []);
  });

test('after an invalid ConfigMap or the deletion of one, the last valid configuration stays in use', () => {
  const { cluster, lines, reviewer } = startComplete();
  cluster.put('configmaps/istio-sidecar-injector-b-2', { data: { config: 'templates: {sidecar: "{{ if"}', values } });
  cluster.remove('configmaps/istio-b-2', 'm');
  assert.ok(lines.includes('invalid injector configuration; the last valid one stays in use'));
  assert.equal(answered(reviewer('b-2')?.review(review({}))).verdict, 'inject');
});

test('the ProxyConfigs of a namespace share a limit, and deleted ones make room', () => {
  const { cluster, injectors } = startComplete();
  const spec = { environmentVariables: { A: 'a'.repeat(60_000) } };
  const put = (namespace: string, name: string) =>
    cluster.put('proxyconfigs', { metadata: { uid: name, namespace, name }, spec });
  const whole = (namespace: string) =>
    (injectors.proxyConfigs().get(namespace) ?? []).filter(({ config }) => config !== undefined).length;
  for (let i = 0; i < 200; i++) put('shop', `a${i % 100}`);
  put('cart', 'b');
  assert.deepEqual([whole('shop'), whole('cart')], [34, 1]);
  cluster.remove('proxyconfigs', 'a0');
  put('shop', 'a99');
  assert.equal(whole('shop'), 34);
});

test('an injection that does not end rejects its pod, and the next pod is injected', () => {
  const reviewer = startComplete().reviewer('b-2');
  const annotations = {
    get endless(): string {
      for (;;);
    },
  };
  const answerTo = (metadata: object, length = 20_000) => answered(reviewer?.review(review(metadata), length)).answer;
  const before = answerTo({});
  assert.match(answerTo({ annotations }).rejection ?? '', /^injection took more than 2 s/);
  Object.assign(annotations, { 'inject.istio.io/templates': 'sidecar' });
  assert.match(answerTo({ annotations }, 500).rejection ?? '', /^injection took/);
  assert.deepEqual([answerTo({}), before.rejection], [before, undefined]);
});
