import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { JsonObject } from '../../std/json.ts';
import { defaultConfigText, defaultValuesText, inject, injectWorkload, ownerOf, parseInjector } from './index.ts';
import { annotationsOf } from './previous-injection.ts';

const values = defaultValuesText({ image: 'proxy:1.26.0', discovery: 'istiod:15012', revision: 'new' });
const context = { revision: 'new', namespace: 'shop', nativeSidecars: true, proxyEnv: {}, compat: 'fairway' } as const;

function injected(pod: JsonObject, mesh = ''): JsonObject {
  const config = parseInjector({ config: defaultConfigText(), values, mesh });
  return inject({ ...context, config, pod, owner: ownerOf(pod) }).pod;
}

function podWith(annotations: JsonObject): JsonObject {
  return {
    metadata: { name: 'web', namespace: 'shop', annotations },
    spec: { containers: [{ name: 'app', image: 'app' }] },
  };
}

for (const [source, annotations, mesh] of [
  ['the annotation', { 'status.sidecar.istio.io/port': '16020' }, ''],
  ["the pod's ProxyConfig", { 'proxy.istio.io/config': 'statusPort: 16020' }, ''],
  ['the mesh', {}, 'defaultConfig: {statusPort: 16020}'],
] as const)
  test(`the status port of ${source} is scraped and not intercepted, also after a second injection`, () => {
    const pod = injected(podWith({ ...annotations, 'prometheus.io/port': '9090' }), mesh);
    assert.equal(annotationsOf(pod)['prometheus.io/port'], '16020');
    assert.equal(annotationsOf(pod)['prometheus.istio.io/merge-metrics'], mesh === '' ? 'false' : undefined);
    assert.match(JSON.stringify(pod), /"-d","[\d,]*16020.*ISTIO_PROMETHEUS_ANNOTATIONS[^}]*9090/);
    assert.deepEqual(injected(pod, mesh), pod);
  });

test('a pod in a file gets the same annotations for the status port of its ProxyConfig', () => {
  const pod = podWith({ 'proxy.istio.io/config': 'statusPort: 16020' });
  const config = parseInjector({ config: defaultConfigText(), values, mesh: '' });
  const result = injectWorkload({ ...context, config, object: { apiVersion: 'v1', kind: 'Pod', ...pod } });
  assert.ok(result.kind === 'injected');
  assert.deepEqual(annotationsOf(result.object), annotationsOf(injected(pod)));
});

test('a second injection follows a new status port', () => {
  const pod = injected(podWith({ 'status.sidecar.istio.io/port': '16020', 'prometheus.io/port': '9090' }));
  delete annotationsOf(pod)['status.sidecar.istio.io/port'];
  const again = JSON.stringify(injected(pod));
  assert.match(again, /ISTIO_PROMETHEUS_ANNOTATIONS[^}]*9090/);
  assert.doesNotMatch(again, /16020/);
});

test("Prometheus' port stays without a status port, and if it is that of the mesh", () => {
  for (const [status, scraped] of Object.entries({ 0: '9090', 16020: '15020' })) {
    const pod = injected(podWith({ 'status.sidecar.istio.io/port': status, 'prometheus.io/port': scraped }));
    assert.equal(annotationsOf(pod)['prometheus.io/port'], scraped);
  }
});
