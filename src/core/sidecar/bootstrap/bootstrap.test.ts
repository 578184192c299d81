// Single values of a bootstrap. test/agree compares the bootstrap with Istio's, and test/envoy loads it into Envoy.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { GoTemplateError } from '../../formats/gotemplate/index.ts';
import { isObject, type JsonValue } from '../../std/json.ts';
import { defaultBootstrap } from './default-bootstrap.ts';
import { grpcBootstrap, grpcFiles } from './grpc.ts';
import { renderBootstrap } from './template.ts';
import { type Sample, sampleNode, sampleParameters } from './testing/sample.ts';

/** The value at a path. In a list, a part of the path is the name or index of an item. */
function at(value: JsonValue | undefined, path: string): JsonValue | undefined {
  return path.split('/').reduce<JsonValue | undefined>((inner, key) => {
    if (Array.isArray(inner)) return inner.find((item) => isObject(item) && item['name'] === key) ?? inner[Number(key)];
    return isObject(inner) ? inner[key] : undefined;
  }, value);
}

const v6 = { type: 'sidecar', podName: 'a', podNamespace: 'shop', domain: '', addresses: ['fd00::7'] };
const both = { ...v6, addresses: ['fd00::7', '10.0.0.7'] };
const listeners = 'static_resources/listeners';
const clusters = 'static_resources/clusters';

const rows: readonly (readonly [what: string, sample: Sample, path: string, value: JsonValue | undefined])[] = [
  [
    'the xDS socket',
    {},
    `${clusters}/xds-grpc/load_assignment/endpoints/0/lb_endpoints/0/endpoint/address/pipe/path`,
    './etc/istio/proxy/XDS',
  ],
  ['delta xDS', {}, 'dynamic_resources/ads_config/api_type', 'DELTA_GRPC'],
  ['state of the world', { sources: { deltaXds: false } }, 'dynamic_resources/ads_config/api_type', 'GRPC'],
  [
    'a waypoint always uses delta xDS',
    { sources: { deltaXds: false, type: 'waypoint' } },
    'dynamic_resources/ads_config/api_type',
    'DELTA_GRPC',
  ],
  ['IPv6 only', { node: { identity: v6 } }, `${listeners}/1/name`, '::_15021'],
  ['both families, dual stack off', { node: { identity: both } }, `${listeners}/1/name`, '0.0.0.0_15021'],
  [
    'both families, dual stack on',
    { node: { identity: both }, sources: { dualStack: true } },
    `${listeners}/1/additionalAddresses/0/address/socket_address/address`,
    '0.0.0.0',
  ],
  [
    'METRICS_LOCALHOST_ACCESS_ONLY',
    { proxyConfig: 'proxyMetadata: {METRICS_LOCALHOST_ACCESS_ONLY: "true"}' },
    `${listeners}/0/name`,
    '127.0.0.1_15090',
  ],
  [
    'no connection limit',
    {},
    'overload_manager/resource_monitors/0/typed_config/max_active_downstream_connections',
    2147483647,
  ],
  [
    'a connection limit of ProxyConfig',
    {
      proxyConfig:
        '{connectionSettings: {globalDownstreamConnectionLimit: 7}, runtimeValues: {overload.global_downstream_max_connections: "9"}}',
    },
    'overload_manager/resource_monitors/0/typed_config/max_active_downstream_connections',
    7,
  ],
  [
    'an empty text removes a runtime flag',
    { proxyConfig: 'runtimeValues: {re2.max_program_size.error_level: ""}' },
    'layered_runtime/layers/0/static_layer/re2.max_program_size.error_level',
    undefined,
  ],
  ['a cluster by app and namespace', { node: { labels: { app: 'web' } } }, 'node/cluster', 'web.shop'],
  [
    'a cluster by canonical name',
    {
      proxyConfig: 'tracingServiceName: CANONICAL_NAME_ONLY',
      node: { labels: { app: 'web', 'service.istio.io/canonical-name': 'c' } },
    },
    'node/cluster',
    'c',
  ],
  [
    'an interval in the form of protobuf',
    { node: { annotations: { 'sidecar.istio.io/statsFlushInterval': '1m' } } },
    'stats_flush_interval',
    '60s',
  ],
  [
    'an eviction interval that is not a multiple of the flush interval',
    { node: { annotations: { 'sidecar.istio.io/statsEvictionInterval': '7s' } } },
    'stats_eviction_interval',
    undefined,
  ],
  [
    'zipkin on the node',
    { proxyConfig: 'tracing: {zipkin: {address: "$(HOST_IP):9411"}}', sources: { hostIp: '9.9.9.9' } },
    `${clusters}/zipkin/load_assignment/endpoints/0/lb_endpoints/0/endpoint/address/socket_address/address`,
    '9.9.9.9',
  ],
  [
    'the socket for certificates from files',
    { sources: { filesSocket: './f' } },
    `${clusters}/sds-files-grpc/load_assignment/endpoints/0/lb_endpoints/0/endpoint/address/pipe/path`,
    './f',
  ],
  ['no cluster manager by default', {}, 'cluster_manager', undefined],
  [
    'the log of outlier detection',
    { node: { outlierLogPath: '/o' } },
    'cluster_manager/outlier_detection/event_log_path',
    '/o',
  ],
];
for (const [what, sample, path, value] of rows) {
  test(`bootstrap: ${what}`, () => {
    const { parameters, problems } = sampleParameters(sample);
    assert.deepEqual(problems, []);
    assert.deepEqual(at(defaultBootstrap(parameters), path), value);
  });
}

test('the counters of the drain exist if it needs them, and empty patterns are left out', () => {
  const patterns = (exitOnZero: 'off' | 'connections' | 'requests'): string => {
    const annotations = { 'sidecar.istio.io/statsInclusionPrefixes': 'http.{pod_ip}_,,x' };
    const { parameters } = sampleParameters({ node: { annotations }, sources: { exitOnZero } });
    return JSON.stringify(at(defaultBootstrap(parameters), 'stats_config/stats_matcher/inclusion_list/patterns'));
  };
  assert.doesNotMatch(patterns('off'), /_active/);
  assert.match(patterns('connections'), /downstream_cx_active/);
  assert.match(patterns('requests'), /downstream_cx_active.*downstream_rq_active/);
  assert.doesNotMatch(patterns('requests'), /"suffix":"[^"]*buffered/, 'each TCP destination would have that series');
  assert.match(patterns('off'), /"http.10.0.0.7_".*"x".*"cluster_manager"/);
  assert.doesNotMatch(patterns('off'), /""/);
});

test('every invalid address is reported with its path', () => {
  const { problems } = sampleParameters({
    proxyConfig:
      '{tracing: {datadog: {address: nowhere}}, envoyAccessLogService: {address: "a:b"}, statsdUdpAddress: "c:99999"}',
  });
  assert.deepEqual(
    problems.map(({ path }) => path),
    ['tracing.datadog.address', 'envoyAccessLogService.address', 'statsdUdpAddress'],
  );
});

test('a template can use the variables of Istio', () => {
  const { parameters } = sampleParameters({
    proxyConfig: 'tracing: {zipkin: {address: "z:1"}}',
    node: { labels: { a: 'b' } },
  });
  const text =
    '{{ .nodeID }} {{ .config.ProxyAdminPort }} {{ index .metadata.Labels "a" }} {{ .metadata.InstanceName }} {{ .zipkin }} {{ if .lightstep }}no{{ end }} {{ env "X" }} {{ .xds_type | lower }}';
  assert.equal(
    renderBootstrap(text, parameters, { X: 'y' }),
    'sidecar~10.0.0.7~a.shop~shop.svc.cluster.local 15000 b a {"address": "z", "port_value": 1}  y delta_grpc',
  );
  assert.throws(() => renderBootstrap('{{ .a.b.c }', parameters, {}), GoTemplateError);
});

test('the switches in templates of Istio 1.23 to 1.25 are on, unless a variable says otherwise', () => {
  const text = '{{ .delimited_stats_tags_enabled }} {{ .bypass_overload_manager }}';
  const { parameters } = sampleParameters();
  assert.equal(renderBootstrap(text, parameters, {}), 'true true');
  assert.equal(renderBootstrap(text, parameters, { ENABLE_DELIMITED_STATS_TAG_REGEX: 'false' }), 'false true');
});

test('a template gets the flush interval in seconds, the only unit that Envoy reads', () => {
  const rendered = ['1m', '500ms'].map((interval) => {
    const { parameters } = sampleParameters({
      node: { annotations: { 'sidecar.istio.io/statsFlushInterval': interval } },
    });
    return renderBootstrap('{{ .stats_flush_interval }}', parameters, {});
  });
  assert.deepEqual(rendered, ['60s', '0.5s']);
});

test("a template cannot open Envoy's admin API with a prefix for the metrics", () => {
  const render = (text: string) => renderBootstrap(text, sampleParameters().parameters, {});
  assert.equal(
    render('{"match": {\n "prefix": "/stats/prometheus"\n}}'),
    '{"match": {\n "path": "/stats/prometheus"\n}}',
  );
  assert.equal(render('match: {prefix: /stats/prometheus}'), 'match: {path: /stats/prometheus}');
  for (const other of ['prefix: /stats/prometheus2 ', 'path_separated_prefix: /stats/prometheus '])
    assert.equal(render(other), other);
});

test('grpcFiles returns the certificate files of a gRPC bootstrap', () => {
  const { node } = sampleNode({ node: { env: { ISTIO_META_MESH_ID: 'm', ISTIO_META_UNKNOWN: 'x' } } });
  const made = grpcBootstrap({ node, xdsSocket: './p/XDS', certificatesFolder: '/c' });
  assert.equal(at(made, 'xds_servers/0/server_uri'), 'unix:///p/XDS');
  assert.equal(at(made, 'node/metadata/MESH_ID'), 'm');
  assert.equal(at(made, 'node/metadata/UNKNOWN'), undefined);
  assert.deepEqual(grpcFiles(JSON.stringify(made)), ['/c/cert-chain.pem', '/c/key.pem', '/c/root-cert.pem']);
  assert.deepEqual(grpcFiles(JSON.stringify(grpcBootstrap({ node, xdsSocket: 'x', certificatesFolder: '' }))), []);
  assert.equal(grpcFiles('not JSON'), undefined);
});
