import assert from 'node:assert/strict';
import { test } from 'node:test';
import { proxyOf } from './pod.ts';
import { bridgeRefusal } from './refusal.ts';
import { socketRefusal } from './socket-refusal.ts';
import { injectedPod } from './testing/pod.ts';

for (const [source, readOnly, isRefused] of [
  ['emptyDir', false, false],
  ['emptyDir', true, true],
  ['persistentVolumeClaim', false, true],
  ['hostPath', false, true],
] as const)
  test(`a pod with a ${readOnly ? 'read-only' : 'writable'} ${source} for the proxy's data ${isRefused ? 'does not move' : 'moves'}`, () => {
    const own = proxyOf(injectedPod('a')) ?? assert.fail();
    const data = { name: 'wasm', mountPath: '/var/lib/istio/data', readOnly };
    const proxy = { ...own, volumeMounts: [{ name: 'istio-envoy', mountPath: '/etc/istio/proxy' }, data] };
    const spec = { containers: [{ name: 'app' }], initContainers: [proxy], volumes: [{ name: 'wasm', [source]: {} }] };
    const refusal = bridgeRefusal(injectedPod('a', { spec }), { revision: 'b', image: 'b', address: '' });
    assert.equal(refusal?.because.includes('/var/lib/istio/data') === true, isRefused);
  });

const usual = ['/etc/istio/proxy', '/var/run/secrets/workload-spiffe-uds', '/var/lib/istio/data'];
for (const [what, config, paths, expected] of [
  ['the usual folders', '', usual, undefined],
  ["Istio's spelling of the usual configPath", 'configPath: ./etc/istio/proxy', usual, undefined],
  ['a configPath below the usual one', 'configPath: /etc/istio/proxy/a', usual, undefined],
  ['a configPath outside of volumes', 'configPath: /tmp/envoy', usual, undefined],
  ['a volume above the usual ones', '', [...usual, '/var/run', '/etc/istio'], undefined],
  ['a configPath in its own volume', 'configPath: /run/envoy', [...usual, '/var/run/envoy/'], '/run/envoy'],
  ['a configPath in the spare volume', '{"config_path": "/var/lib/istio/data/x"}', usual, '/var/lib/istio/data/x'],
  ['a variable CONFIG_PATH', 'proxyMetadata: {CONFIG_PATH: /var/lib/istio/data}', usual, undefined],
  ['no spare volume', '', usual.slice(0, 2), usual[2]],
  ['one volume for all secrets', '', ['/var/run/secrets', '/var/lib/istio/data'], usual[1]],
] as const)
  for (const place of ['annotation', 'PROXY_CONFIG'])
    test(`a pod with ${what} (${place}) ${expected === undefined ? 'moves' : 'does not move'}`, () => {
      const env = place === 'annotation' ? [] : [{ name: place, value: config }];
      const proxy = {
        name: 'istio-proxy',
        env,
        volumeMounts: paths.map((mountPath) => ({ name: mountPath, mountPath })),
      };
      const metadata = { name: 'web', annotations: { 'proxy.istio.io/config': place === 'annotation' ? config : '' } };
      const refusal = socketRefusal({ metadata, spec: { containers: [proxy] } });
      assert.equal(refusal?.because.match(/\/\S+/)?.[0], expected);
    });

test('a pod with one volume for its sockets and its data does not move', () => {
  const proxy = { name: 'istio-proxy', volumeMounts: usual.map((mountPath) => ({ name: 'a', mountPath })) };
  assert.match(socketRefusal({ metadata: { name: 'web' }, spec: { containers: [proxy] } })?.because ?? '', /separate/);
});

for (const [value, isRefused] of [
  ['./etc/istio/proxy/', true],
  ['/etc/istio/proxy/certs', false],
  ['/etc/istio-output-certs', false],
] as const)
  test(`a pod with OUTPUT_CERTS=${value} ${isRefused ? 'does not move' : 'moves'}`, () => {
    const volumeMounts = usual.map((mountPath) => ({ name: mountPath, mountPath }));
    const proxy = { name: 'istio-proxy', env: [{ name: 'OUTPUT_CERTS', value }], volumeMounts };
    assert.equal(socketRefusal({ metadata: { name: 'web' }, spec: { containers: [proxy] } }) !== undefined, isRefused);
  });
