import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { defaultConfigText, defaultValuesText, parseInjector } from '../../core/sidecar/inject/index.ts';
import { injectRoute } from './inject-route.ts';

const values = defaultValuesText({ image: 'proxy:1.25.2', discovery: 'istiod:15012', revision: 'r' });
const config = parseInjector({ config: defaultConfigText(), values, mesh: '' });
const route = injectRoute({
  injectors: { revisions: ['r'], of: () => config, native: () => true, proxyConfigs: () => new Map() },
  lifecycle: () => ({}),
  compat: 'fairway',
  log: { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} },
});
const object = { metadata: { name: 'p' }, spec: { containers: [{ name: 'app' }] } };
const request = { uid: 'u-1', operation: 'CREATE', resource: { resource: 'pods' }, namespace: 'shop', object };
const review = { kind: 'AdmissionReview', apiVersion: 'admission.k8s.io/v1', request };

function cacheAnswer(): WeakRef<object> {
  const result = route.reviewer('r')?.review(review);
  assert.ok(result?.kind === 'answered' && result.verdict === 'inject');
  route.cache?.set(JSON.stringify(review), [], { result, text: 'u-1' });
  return new WeakRef(result.answer.patch);
}

test('a cached answer does not keep its patch, which can refer to a very long text', async () => {
  cacheAnswer();
  const patch = cacheAnswer();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  assert.equal(route.cache?.get(JSON.stringify(review), [])?.text, 'u-1');
  assert.ok(patch.deref() === undefined);
});
