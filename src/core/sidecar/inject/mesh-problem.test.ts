import assert from 'node:assert/strict';
import { test } from 'node:test';
import { checkAnnotations } from './annotations.ts';
import { parseMesh, proxyConfigOf } from './mesh.ts';

const proxySettings: readonly (readonly [string, RegExp | undefined])[] = [
  ['tracing: {zipkin: {address: "zipkin.istio-system:9411"}}', undefined],
  ['tracing: {datadog: {address: "$(HOST_IP):8126"}}', undefined],
  ['discoveryAddress: "[fd00::1]:15012"', undefined],
  ['envoyMetricsService: {address: ""}', undefined],
  ['privateKeyProvider: {cryptomb: {pollDelay: 10ms}}', undefined],
  ['tracing: {tlsSettings: {mode: MUTUAL, credentialName: a}}', undefined],
  ['tracing: {zipkin: {address: "http://zipkin:9411"}}', /zipkin.address: want host:port/],
  ['tracing: {datadog: {address: agent}}', /datadog.address: want host:port/],
  ['tracing: {lightstep: {address: "a:1"}}', /accessToken must be set/],
  ['tracing: {tlsSettings: {mode: MUTUAL}}', /needs a certificate and a key/],
  ['envoyAccessLogService: {address: "logs:70000"}', /envoyAccessLogService.address: want/],
  ['discoveryAddress: istiod', /discoveryAddress: want/],
  ['drainDuration: 1.5s', /whole seconds/],
  ['privateKeyProvider: {qat: {}}', /pollDelay/],
];
for (const [yaml, error] of proxySettings)
  test(`${yaml} is ${error === undefined ? 'valid' : 'invalid'} in the mesh and in a pod`, () => {
    const checks = [
      () => parseMesh(`defaultConfig: {${yaml}}`),
      () => checkAnnotations({ 'proxy.istio.io/config': yaml }),
    ];
    for (const check of checks)
      if (error === undefined) assert.doesNotThrow(check);
      else assert.throws(check, error);
  });

for (const yaml of ['trustDomain: Corp_1', 'trustDomainAliases: [a..b]', 'connectTimeout: 0s', 'proxyListenPort: 0'])
  test(`the mesh configuration ${yaml} is invalid`, () => {
    assert.throws(() => parseMesh(yaml), new RegExp(yaml.split(':')[0] ?? ''));
  });

test('a quoted number, as `helm --set` writes it, and a variable without a value are valid', () => {
  const mesh = parseMesh('defaultConfig: {tracing: {sampling: "0.1"}, proxyMetadata: {A: null}}');
  const { tracing, proxyMetadata } = proxyConfigOf(mesh);
  assert.deepEqual([tracing, proxyMetadata], [{ sampling: 0.1 }, { A: '' }]);
  assert.throws(() => parseMesh('defaultConfig: {tracing: {sampling: "often"}}'), /expected a number/);
});

test('null in a list or a map is an empty text or message, as in istiod', () => {
  const mesh = parseMesh('defaultConfig: {extraStatTags: [null, a], tracing: {customTags: {t: null}}}');
  assert.match(JSON.stringify(mesh), /"extraStatTags":\["","a"\]/);
  assert.match(JSON.stringify(mesh), /"customTags":\{"t":\{\}\}/);
});
