// Paths, methods and clients of the status port; forwarded probes; merged metrics.
import assert from 'node:assert/strict';
import { Readable } from 'node:stream';
import { test } from 'node:test';
import { type ProxyInput, parseAppProbes } from '../../../core/sidecar/proxy/index.ts';
import type { FetchResult, HttpRequest, ServerRequest, ServerResponse } from '../../../ports/host.ts';
import type { Log } from '../log.ts';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { appProbeHandler } from './app-probe.ts';
import { metricsHandler } from './metrics.ts';
import { ownMetrics } from './own-metrics.ts';
import { statusHandler } from './routes.ts';

const from = (remoteAddress: string, method: string, path: string): ServerRequest => ({
  method,
  path,
  query: '',
  headers: {},
  remoteAddress,
});

const routes: readonly (readonly [
  address: string,
  method: string,
  path: string,
  status: number,
  effect?: ProxyInput['kind'] | 'reconnect',
])[] = [
  ['10.0.0.9', 'GET', '/healthz/ready', 200],
  ['10.0.0.9', 'HEAD', '/healthz/ready', 200],
  ['10.0.0.9', 'GET', '/metrics', 222],
  ['10.0.0.9', 'GET', '/stats/prometheus', 222],
  ['10.0.0.9', 'GET', '/app-health/app/livez', 221],
  ['10.0.0.9', 'GET', '/app-lifecycle/app/prestopz', 221],
  ['127.0.0.1', 'POST', '/quitquitquit', 200, 'quit'],
  ['::1', 'POST', '/quitquitquit', 200, 'quit'],
  ['127.0.0.2', 'POST', '/drain', 200, 'drain'],
  ['127.0.0.1', 'POST', '/reconnect', 200, 'reconnect'],
  ['10.0.0.9', 'POST', '/reconnect', 403],
  ['127.0.0.6', 'POST', '/drain', 403],
  ['127.0.0.6', 'POST', '/quitquitquit', 403],
  ['127.0.0.6', 'GET', '/debug/ndsz', 403],
  ['::6', 'POST', '/quitquitquit', 403],
  ['127.0.0.1', 'GET', '/quitquitquit', 405],
  ['127.0.0.1', 'GET', '/drain', 405],
  ['10.0.0.9', 'POST', '/quitquitquit', 403],
  ['10.0.0.9', 'POST', '/drain', 403],
  ['1270.0.0.1', 'POST', '/drain', 403],
  ['127.0.0.1', 'GET', '/debug/ndsz', 200],
  ['10.0.0.9', 'GET', '/debug/ndsz', 403],
  ['127.0.0.1', 'GET', '/debug/pprof/', 404],
  ['127.0.0.1', 'GET', '/', 404],
];
for (const [address, method, path, status, effect] of routes) {
  test(`${method} ${path} from ${address}: status ${status}`, async () => {
    const effects: string[] = [];
    const handler = statusHandler({
      readiness: () => Promise.resolve({ ready: true }),
      feed: ({ kind }) => effects.push(kind),
      reconnect: () => effects.push('reconnect'),
      appProbe: () => Promise.resolve({ status: 221, body: '' }),
      metrics: () => Promise.resolve({ status: 222, body: '' }),
      metricsLocalhostOnly: false,
      nameTable: () => '{"table":{}}',
    });
    const found = await handler(from(address, method, path));
    assert.equal(found.status, status);
    assert.deepEqual(effects, [], 'the response is sent first');
    found.afterwards?.();
    assert.deepEqual(effects, effect === undefined ? [] : [effect]);
  });
}

test('with METRICS_LOCALHOST_ACCESS_ONLY other machines get no metrics', async () => {
  const handler = statusHandler({
    readiness: () => Promise.resolve({ ready: false, reason: 'no' }),
    feed: () => undefined,
    reconnect: () => undefined,
    appProbe: () => Promise.resolve({ status: 221, body: '' }),
    metrics: () => Promise.resolve({ status: 222, body: '' }),
    metricsLocalhostOnly: true,
    nameTable: () => undefined,
  });
  assert.equal((await handler(from('10.0.0.9', 'GET', '/metrics'))).status, 403);
  assert.equal((await handler(from('127.0.0.1', 'GET', '/metrics'))).status, 222);
  assert.deepEqual(await handler(from('127.0.0.1', 'GET', '/healthz/ready')), { status: 503, body: 'no\n' });
  assert.equal((await handler(from('127.0.0.1', 'GET', '/debug/ndsz'))).status, 404);
});

async function probe(
  handler: object,
  fetch: (request: HttpRequest) => FetchResult,
  requestFields: Partial<ServerRequest> = {},
): Promise<ServerResponse & { requests: HttpRequest[] }> {
  const requests: HttpRequest[] = [];
  const host = fakeHost({
    fetch: (request) => {
      requests.push(request);
      return fetch(request);
    },
  });
  const { probes, problems } = parseAppProbes(JSON.stringify({ '/app-health/a/livez': handler }));
  assert.deepEqual(problems, []);
  const run = appProbeHandler({ probes, appHost: '10.0.0.7', statusPort: 15_020, http2: true }, host);
  return { ...(await run({ ...from('10.0.0.9', 'GET', '/app-health/a/livez'), ...requestFields })), requests };
}

test('an HTTP probe is forwarded with its headers, host and path, and returns the status and body of the application', async () => {
  const handler = {
    httpGet: { port: 8080, path: 'health?x=1' },
    timeoutSeconds: 2,
  };
  const { status, body, requests } = await probe(handler, () => answer(418, 'teapot'), {
    headers: {
      host: '10.0.0.7:15020',
      'user-agent': 'kube-probe/1.37',
      'x-probe': 'yes',
      connection: 'close',
      'proxy-connection': 'close',
      'http2-settings': '',
    },
  });
  assert.equal(status, 418);
  assert.equal(new TextDecoder().decode(body as Uint8Array), 'teapot');
  assert.deepEqual(requests[0], {
    method: 'GET',
    host: '10.0.0.7',
    port: 8080,
    path: '/health?x=1',
    headers: { host: '10.0.0.7:8080', 'user-agent': 'kube-probe/1.37', 'x-probe': 'yes' },
    tls: false,
    timeoutMs: 2000,
    maxBytes: 10_240,
    http2: true,
    localAddress: '127.0.0.6',
  });
});

for (const [host, expected] of Object.entries({ '10.0.0.7:80/secret?': 400, 'a@b': 400, '[fd00::7]:15020': 204 }))
  test(`an HTTP probe with the Host ${host} returns ${expected}`, async () => {
    const { status, requests } = await probe({ httpGet: { port: 8080 } }, () => answer(204), { headers: { host } });
    assert.deepEqual([status, requests.length], [expected, expected === 400 ? 0 : 1]);
  });

test('a client that chooses the target of a redirect gets only its status', async () => {
  const application = ({ port, headers }: HttpRequest) =>
    port === 8080 ? answer(301, '', { location: `http://${String(headers?.['host'])}/` }) : answer(403, 'secret');
  const { status, body } = await probe({ httpGet: { port: 8080 } }, application, {
    headers: { host: '10.0.0.7:9090' },
  });
  assert.deepEqual([status, body], [403, new Uint8Array()]);
});

const redirects: readonly (readonly [what: string, location: string, status: number, requests: number])[] = [
  ['to the same host is followed', '/other', 204, 2],
  ['to another port of the host is followed', 'http://10.0.0.7:9090/other', 204, 2],
  ['to another host is a success', 'http://example.test/', 200, 1],
  ['to an invalid URL is a success', 'http://[', 200, 1],
];
for (const [what, location, status, count] of redirects) {
  test(`the redirect of an HTTP probe ${what}`, async () => {
    const found = await probe({ httpGet: { port: 8080, path: '/' } }, ({ path }) =>
      path === '/' ? answer(302, '', { location }) : answer(204),
    );
    assert.equal(found.status, status);
    assert.equal(found.requests.length, count);
    assert.equal(found.requests[0]?.timeoutMs, 1000);
  });
}

for (const [status, paths] of [
  [300, ['/']],
  [308, ['/', '/%C3%BC']],
] as const)
  test(`after the status ${status} with a location in UTF-8, an HTTP probe has requested ${paths}`, async () => {
    const { requests } = await probe({ httpGet: { port: 8080 } }, ({ path }) =>
      path === '/' ? answer(status, '', { location: '/\xc3\xbc' }) : answer(204),
    );
    assert.deepEqual(
      requests.map(({ path }) => path),
      paths,
    );
  });

test('an HTTP probe with endless redirects or a refused connection returns 500', async () => {
  const endless = await probe({ httpGet: { port: 8080 } }, () => answer(302, '', { location: '/' }));
  assert.equal(endless.status, 500);
  assert.equal(endless.requests.length, 11);
  assert.equal((await probe({ httpGet: { port: 8080, scheme: 'HTTPS' } }, () => refused)).status, 500);
});

const others: readonly (readonly [handler: object, open: boolean, status: number])[] = [
  [{ tcpSocket: { port: 9 } }, true, 200],
  [{ tcpSocket: { port: 9 } }, false, 500],
  [{ grpc: { port: 9, service: 's' }, timeoutSeconds: 1 }, true, 200],
  [{ grpc: { port: 9 } }, false, 500],
];
for (const [handler, open, status] of others) {
  test(`a probe ${JSON.stringify(handler)} of ${open ? 'a healthy' : 'an unhealthy'} application returns ${status}`, async () => {
    const host = fakeHost({
      dial: () => ({ kind: open ? 'open' : 'refused' }),
      health: { kind: open ? 'open' : 'not-serving' },
    });
    const { probes } = parseAppProbes(JSON.stringify({ '/app-health/a/readyz': handler }));
    const run = appProbeHandler({ probes, appHost: '10.0.0.7', statusPort: 15_020, http2: true }, host);
    assert.equal((await run(from('::1', 'GET', '/app-health/a/readyz'))).status, status);
    assert.equal((await run(from('::1', 'GET', '/app-health/b/readyz'))).status, 400);
  });
}

test('many different requests of one client reach the application a few at a time, and the kubelet gets its answer', async () => {
  const waiting: (() => void)[] = [];
  const fetch = (): Promise<FetchResult> => new Promise((resolve) => waiting.push(() => resolve(answer(200))));
  const { net, ...host } = fakeHost({});
  const { probes } = parseAppProbes('{"/app-health/a/livez":{"httpGet":{"port":80}}}');
  const options = { probes, appHost: '10.0.0.7', statusPort: 15_020, http2: true };
  const run = appProbeHandler(options, { ...host, net: { ...net, fetch } });
  const send = async (address: string, headers: ServerRequest['headers'] = {}): Promise<number> =>
    (await run({ ...from(address, 'GET', '/app-health/a/livez'), headers })).status;
  const flood = Array.from({ length: 100 }, (_, i) => send('10.0.0.9', { 'x-number': String(i) }));
  const probed = send('10.0.0.1');
  assert.equal(waiting.length, 5);
  for (const reply of waiting.splice(0)) reply();
  assert.equal(await probed, 200);
  assert.equal((await Promise.all(flood)).filter((status) => status === 503).length, 96);
  const later = send('10.0.0.9');
  for (const reply of waiting) reply();
  assert.equal(await later, 200);
});

interface Merged {
  readonly text: string;
  readonly type: string | undefined;
  readonly requests: readonly HttpRequest[];
  readonly failures: readonly string[];
}

async function merge(
  parts: Readonly<Record<number, FetchResult>>,
  targets: readonly number[],
  requestFields: Partial<ServerRequest> = {},
): Promise<Merged> {
  const requests: HttpRequest[] = [];
  const host = fakeHost({
    fetch: (request) => {
      requests.push(request);
      return parts[request.port] ?? refused;
    },
  });
  const failures: string[] = [];
  const log: Log = (_, __, fields) => failures.push(String(fields?.['problem']));
  const options = {
    targets: targets.map((port) => ({ port, path: '/metrics' })),
    loopback: '127.0.0.1',
    envoyPort: 15_090,
    localhostOnly: false,
  };
  const handler = metricsHandler(options, { host, log }, (scrapes) =>
    ownMetrics({
      scrapes,
      usage: fakeHost().processes.usage(),
      readyAfterMs: 1500,
      dns: {
        requests: 3,
        forwarded: 2,
        failures: 1,
        buckets: [
          [0.1, 1],
          [Number.POSITIVE_INFINITY, 2],
        ],
        durationSeconds: 0.25,
      },
      certificates: { requests: 2, failures: 1, durationMs: 120, expiresInMs: 3_600_000 },
    }),
  );
  const { body, headers } = await handler({ ...from('10.0.0.9', 'GET', '/metrics'), ...requestFields });
  const chunks: Uint8Array[] = [];
  for await (const chunk of body as AsyncIterable<Uint8Array>) chunks.push(chunk);
  return { text: Buffer.concat(chunks).toString(), type: headers?.['content-type'], requests, failures };
}

test('the answer of a failed scrape is closed', async () => {
  const body = Readable.from(['not ', 'found']);
  const fake = fakeHost();
  const missing = { kind: 'answer', status: 404, headers: {}, body } as const;
  const host = { ...fake, net: { ...fake.net, open: () => Promise.resolve(missing) } };
  const options = { targets: [], loopback: '127.0.0.1', envoyPort: 15_090, localhostOnly: false };
  await metricsHandler(options, { host, log: () => {} }, () => '')(from('10.0.0.9', 'GET', '/metrics'));
  await new Promise((closed) => body.on('error', () => {}).on('close', closed));
  assert.equal(body.readableEnded, false);
});

for (const pieces of [0, 1, 2])
  test(`a scrape that is given up after ${pieces} pieces closes the answers of Envoy and the application`, async () => {
    const bodies: Readable[] = [];
    const openBody = () => {
      const body = Readable.from(['a 1\n', 'b 2\n']).on('error', () => {});
      bodies.push(body);
      return Promise.resolve({ kind: 'answer', status: 200, headers: {}, body } as const);
    };
    const fake = fakeHost();
    const context = { host: { ...fake, net: { ...fake.net, open: openBody } }, log: () => {} };
    const options = { targets: [{ port: 80, path: '/' }], loopback: '127.0.0.1', envoyPort: 1, localhostOnly: false };
    const { body } = await metricsHandler(options, context, () => '')(from('10.0.0.9', 'GET', '/metrics'));
    const iterator = (body as AsyncIterable<Uint8Array>)[Symbol.asyncIterator]();
    for (let i = 0; i < pieces; i++) await iterator.next();
    await iterator.return?.();
    assert.deepEqual(
      bodies.map(({ destroyed }) => destroyed),
      [true, true],
    );
  });

const open = 'application/openmetrics-text; version=1.0.0; charset=utf-8';

test("merged metrics have the agent's, Envoy's and the application's, with the content type of the application", async () => {
  const { text, type, requests } = await merge(
    { 15_090: answer(200, 'envoy 1\n'), 8080: answer(200, 'app 1\n# EOF\n', { 'content-type': open }) },
    [8080],
    { query: 'usedonly', headers: { 'x-prometheus-scrape-timeout-seconds': '3', 'user-agent': 'prom' } },
  );
  assert.match(
    text,
    /^# TYPE istio_agent_[\s\S]*startup_duration_seconds 1\.5\n[\s\S]*istio_agent_dns_requests_total 3\n[\s\S]*_bucket\{le="0\.1"\} 1\n.*_bucket\{le="\+Inf"\} 2\n.*_sum 0\.25\n.*_count 2\n[\s\S]*cert_expiry_seconds\{resource_name="default"\} 3600\nenvoy 1\napp 1\n# EOF\n$/,
  );
  assert.equal(type, open);
  assert.deepEqual(
    requests.map(({ path, timeoutMs }) => [path, timeoutMs]),
    [
      ['/stats/prometheus?usedonly', 3000],
      ['/metrics', 3000],
    ],
  );
  assert.equal(requests[0]?.headers?.['user-agent'], 'prom');
});

for (const ports of [[8080], [8080, 8082]])
  test(`merged metrics of ${ports.length} targets follow a redirect, and leave out a compressed response`, async () => {
    const moved = answer(307, '', { location: 'http://localhost:8081/metrics/' });
    const compressed = answer(200, 'garbage', { 'content-encoding': 'gzip' });
    const { text } = await merge({ 15_090: compressed, 8080: moved, 8081: answer(200, 'app 1\n') }, ports);
    assert.deepEqual([text.includes('app 1'), text.includes('garbage')], [true, false]);
  });

test('merged metrics: a scraper cannot keep a request open for days', async () => {
  const headers = { 'x-prometheus-scrape-timeout-seconds': '1000000' };
  const { requests } = await merge({}, [8080], { headers });
  assert.deepEqual(
    requests.map(({ timeoutMs }) => timeoutMs),
    [60_000, 60_000],
  );
});

test('merged metrics without a part that fails count and log the failure', async () => {
  const { text, type, failures } = await merge({ 8080: answer(500) }, [8080]);
  assert.match(text, /istio_agent_scrape_failures_total\{type="application"\} 1\n.*\{type="envoy"\} 1\n/);
  assert.equal(type, 'text/plain; version=0.0.4; charset=utf-8');
  assert.deepEqual(failures.toSorted(), ['refused', 'status 500']);
});

test("merged metrics do not use a content type other than Prometheus'", async () => {
  const { type } = await merge({ 8080: answer(200, 'a 1\n', { 'content-type': 'text/html' }) }, [8080]);
  assert.equal(type, 'text/plain; version=0.0.4; charset=utf-8');
});

test('merged metrics: each part is requested in formats that the scraper accepts and that can be merged', async () => {
  const { requests } = await merge({}, [8080], { headers: { accept: 'application/openmetrics-text, text/plain' } });
  assert.deepEqual(
    requests.map(({ headers }) => headers?.['accept']),
    ['text/plain; q=0.1', 'application/openmetrics-text; q=0.2,text/plain; q=0.1'],
  );
});

test('merged metrics of several targets keep their order, and have one `# EOF`', async () => {
  const app = (name: string, type: string): FetchResult => answer(200, `${name} 1\n# EOF\n`, { 'content-type': type });
  const same = await merge({ 1: app('one', open), 2: app('two', open) }, [1, 2]);
  assert.match(same.text, /one 1\ntwo 1\n# EOF\n$/);
  assert.equal(same.type, open);
  const mixed = await merge({ 1: app('one', open), 2: app('two', 'text/plain') }, [1, 2]);
  assert.match(mixed.text, /one 1\ntwo 1\n$/);
  const unended = await merge({ 1: answer(200, 'one 1'), 2: answer(200, '') }, [1, 2]);
  assert.match(unended.text, /\none 1\n$/);
  const large: FetchResult = { ...(answer(200, 'x') as Extract<FetchResult, { kind: 'answer' }>), cut: true };
  const cut = await merge({ 1: large, 2: app('two', open) }, [1, 2]);
  assert.match(cut.failures.join(), /more than 10485760 bytes/);
  assert.match(cut.text, /\ntwo 1\n# EOF\n$/);
});
