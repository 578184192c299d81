// Which bootstrap Envoy starts with, and which files remain after its exit.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProxy } from '../agent.ts';
import { fakeHost } from '../testing/fake-host.ts';

const generatedPath = '/etc/p/envoy-rev.json';
const istio = './var/lib/istio/envoy/envoy_bootstrap_tmpl.json';
const env = { PROXY_CONFIG: '{"configPath":"/etc/p"}', POD_NAME: 'a', POD_NAMESPACE: 'shop' };

const healthPort = `"stat_prefix": "agent",
  "route_config": { "routes": [{ "match": {}, "route": { "cluster": "agent" } }] },
  "http_filters": [{ "name": "envoy.filters.http.router" }]`;
const changedPorts = [
  ['own answers', `${healthPort}, "localReplyConfig": {}`],
  ['a further route', healthPort.replace('"routes": [', '"routes": [{ "match": {} }, ')],
  ['a further filter', healthPort.replace('"http_filters": [', '"http_filters": [{ "name": "own" }, ')],
] as const;

const rows: readonly (readonly [
  what: string,
  given: {
    readonly args?: readonly string[];
    readonly env?: Readonly<Record<string, string>>;
    readonly files?: Readonly<Record<string, string>>;
  },
  path: string,
  text: RegExp | undefined,
])[] = [
  ["Fairway's own bootstrap", {}, generatedPath, /"id": "sidecar~10\.0\.0\.7~a\.shop~shop\.svc\.cluster\.local"/],
  ["Istio's template, if it exists", { files: { [istio]: 'istio {{ .nodeID }}' } }, generatedPath, /^istio sidecar~/],
  [
    'a limit for its health port',
    { files: { [istio]: healthPort } },
    generatedPath,
    /"local_reply_config": .*"status_code":200.*"http_filters": \[.*"max_tokens":20.*,\{ "name": "envoy/s,
  ],
  ...changedPorts.map(
    ([what, text]) =>
      [
        `no limit for a template with ${what}`,
        { files: { [istio]: text } },
        generatedPath,
        /^(?!.*max_tokens)/s,
      ] as const,
  ),
  [
    'a template in a flag',
    { args: ['--templateFile=/t'], files: { '/t': 'flag', [istio]: 'i' } },
    generatedPath,
    /^flag$/,
  ],
  [
    'a template in the environment',
    { args: ['--templateFile=/t'], env: { ISTIO_BOOTSTRAP: '/e.yaml.tmpl' }, files: { '/e.yaml.tmpl': 'env' } },
    '/etc/p/envoy-rev.yaml',
    /^env$/,
  ],
  ["a user's file", { env: { PROXY_CONFIG: '{"configPath":"/etc/p","customConfigFile":"/c"}' } }, '/c', undefined],
];
for (const [what, agent, path, text] of rows) {
  test(`Envoy starts with ${what}`, async () => {
    const host = fakeHost({ files: agent.files ?? {} });
    const code = runProxy(['sidecar', ...(agent.args ?? [])], { ...env, ...agent.env }, host);
    await host.advance(10);
    assert.equal(host.spawned[0]?.args[1], path);
    if (text === undefined) assert.equal(host.written.has(path), false);
    else assert.match(host.written.get(path) ?? '', text);
    host.endEnvoy({ kind: 'code', code: 0 });
    await host.advance(10);
    assert.equal(await code, 0);
    assert.equal(host.written.has(path), false);
  });
}

test('Envoy is not started if the template cannot be rendered', async () => {
  const host = fakeHost({ files: { '/t': '{{ .a.b.c }' } });
  assert.equal(await runProxy(['sidecar', '--templateFile=/t'], env, host), 69);
  assert.match(host.lines.join('\n'), /the template of the bootstrap: /);
  assert.equal(host.spawned.length, 0);
});

test('the node has the labels and addresses of its pod, and invalid annotations are logged', async () => {
  const host = fakeHost({
    files: {
      './etc/istio/pod/labels': 'app="web"\n',
      './etc/istio/pod/annotations': 'sidecar.istio.io/statsFlushInterval="soon"\n',
    },
    names: { statsd: ['9.9.9.9'] },
    addresses: ['10.0.0.7', 'fd00::7'],
  });
  const config = '{"configPath":"/etc/p","statsdUdpAddress":"statsd:8125"}';
  void runProxy(['sidecar'], { ...env, PROXY_CONFIG: config, INSTANCE_IP: 'fd00::7' }, host);
  await host.advance(10);
  const { node, stats_sinks: sinks } = JSON.parse(host.written.get(generatedPath) ?? '') as {
    readonly node: { readonly metadata: Readonly<Record<string, unknown>> };
    readonly stats_sinks: unknown;
  };
  assert.equal(node.metadata['INSTANCE_IPS'], 'fd00::7,10.0.0.7');
  assert.deepEqual(node.metadata['LABELS'], { app: 'web' });
  assert.match(JSON.stringify(sinks), /"address":"9.9.9.9","port_value":8125/);
  assert.match(host.lines.join('\n'), /statsFlushInterval: soon is not a duration/);
});

test('the bootstrap of proxyless gRPC is written, and readiness waits for its certificates', async () => {
  const host = fakeHost();
  void runProxy(['sidecar'], { ...env, GRPC_XDS_BOOTSTRAP: '/g.json', OUTPUT_CERTS: '/certs' }, host);
  await host.advance(10);
  assert.match(host.written.get('/g.json') ?? '', /"server_uri": "unix:\/\/\/\/etc\/p\/XDS"/);
  const ready = await host.ask({ path: '/healthz/ready' });
  assert.match(typeof ready?.body === 'string' ? ready.body : '', /\/certs\/cert-chain.pem does not exist yet/);
});

test('an agent without Envoy runs until /quitquitquit or a signal', async () => {
  const host = fakeHost();
  const proxyless = { ...env, DISABLE_ENVOY: 'true', GRPC_XDS_BOOTSTRAP: '/g.json' };
  const code = runProxy(['sidecar'], proxyless, host);
  await host.advance(10);
  assert.equal(host.spawned.length, 0);
  assert.equal(host.written.has('/g.json'), true);
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 200);
  await host.ask({ path: '/quitquitquit', method: 'POST' });
  assert.equal(await code, 0);
  assert.equal(await host.ask({ path: '/healthz/ready' }), undefined);
  const signalled = fakeHost();
  const second = runProxy(['sidecar'], proxyless, signalled);
  await signalled.advance(10);
  signalled.terminate();
  assert.equal(await second, 0);
});

test('an agent without Envoy exits with 69 if the status port is taken', async () => {
  const host = fakeHost({ portTaken: true });
  assert.equal(await runProxy(['sidecar'], { ...env, DISABLE_ENVOY: 'true' }, host), 69);
});

for (const value of ['true', 'false'])
  test(`with FAIRWAY_KEEP_WEBSOCKETS=${value}, a drain ${value === 'true' ? 'keeps' : 'may end'} WebSockets`, async () => {
    const host = fakeHost();
    void runProxy(['sidecar'], { ...env, FAIRWAY_KEEP_WEBSOCKETS: value }, host);
    await host.advance(10);
    assert.equal(/use_connection_event_drain": ?false/.test([...host.written.values()].join()), value === 'true');
  });
