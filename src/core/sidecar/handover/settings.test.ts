import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Pod, type Variable } from './pod.ts';
import { stayingSettings } from './settings.ts';
import { injectedPod } from './testing/pod.ts';

const set = (name: string, value = 'a'): Variable => ({ name, value });
const config = (fields: object): Variable => set('PROXY_CONFIG', JSON.stringify(fields));
const cpus = { name: 'GOMAXPROCS', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } };

function podWith(env: readonly Variable[]): Pod {
  const annotations = {
    'proxy.istio.io/overrides': JSON.stringify({ containers: [{ name: 'istio-proxy', env: [set('OWN')] }] }),
  };
  const app = { name: 'app', env: [set('DD_ENV'), set('GOMAXPROCS', '9')] };
  const proxy = { name: 'istio-proxy', env };
  const spec = { containers: [app], initContainers: [proxy] };
  return injectedPod('a', { metadata: { name: 'web-1', annotations }, spec });
}

for (const [what, before, after, expected] of [
  ['new, changed and removed variables', [set('C'), set('B')], [set('B', 'b'), set('A')], 'A, B, C'],
  ['fields', [config({ tracing: { sampling: 1 } })], [config({ tracing: {}, concurrency: 8 })], 'concurrency, tracing'],
  ['proxyMetadata', [config({})], [config({ proxyMetadata: { A: 'a' } }), set('A')], 'A'],
  ['a second variable of a name', [cpus], [cpus, set('GOMAXPROCS', '2')], 'GOMAXPROCS'],
  ['the order', [set('A'), config({ a: 1, b: 2 })], [config({ b: 2, a: 1 }), set('A')], undefined],
  ['addresses', [config({}), set('CA_ADDR')], [config({ discoveryAddress: 'b' }), set('CA_ADDR', 'b')], undefined],
  ['the type of the image', [config({})], [config({ image: { imageType: 'distroless' } })], undefined],
  ['generated values', [set('ISTIO_META_OWNER'), set('ISTIO_KUBE_APP_PROBERS')], [cpus], undefined],
  ['variables of Fairway', [], [set('FAIRWAY_DRAIN_DEADLINE')], undefined],
  ['variables of the workload', [set('OWN')], [set('OWN', 'b')], undefined],
  ['variables of other webhooks', [], [set('DD_ENV')], undefined],
] as const)
  test(`proxies that differ in ${what} ${expected === undefined ? 'get no' : 'get a'} warning`, () => {
    const [warning] = stayingSettings(podWith(before), podWith(after), 'shop');
    assert.equal(warning?.message.split(' values for ')[1], expected);
  });
