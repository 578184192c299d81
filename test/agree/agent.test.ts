// Compares Istio's pilot-agent with ours and `--compat istio`, in the same environment and with the same stub instead
// of Envoy: Envoy's arguments, the requests to Envoy, the answers on the status port, and the exit code. Differences
// are listed here and in docs/reference/agent-differences.md.
import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { until } from '../envoy/scene.ts';
import {
  type AgentOptions,
  type AgentVariant,
  type RequestOptions,
  type RunningAgent,
  startAgent,
} from './agent-scene.ts';
import { type App, startApp } from './app.ts';

const both = ['istio', 'ours, compat istio'] as const;
const timeLimit = { timeout: 180_000 };

/** `observe` must return the same for both agents. */
function agree(
  what: string,
  options: AgentOptions,
  observe: (running: RunningAgent, who: AgentVariant) => Promise<unknown>,
): void {
  test(`as Istio's agent: ${what}`, timeLimit, async (t: TestContext) => {
    const [theirs, ours] = await Promise.all(both.map(async (who) => observe(await startAgent(t, who, options), who)));
    assert.deepEqual(ours, theirs);
  });
}

/** Replaces the folder and the ports, which differ for each agent. */
function neutral(text: string, { folder, ports }: RunningAgent): string {
  const named = Object.entries(ports).reduce((all, [name, port]) => all.replaceAll(String(port), name), text);
  return named.replaceAll(folder, 'FOLDER');
}

/** Waits for the exit, and returns the exit code and the stub's log. */
async function ended(running: RunningAgent): Promise<unknown> {
  const code = await running.code();
  return { code, seen: running.stubLog().map((line) => neutral(line, running)) };
}

const fast = { terminationDrainDuration: '1s' };
const onZero = { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '1s' };
const settings: readonly (readonly [what: string, options: AgentOptions])[] = [
  ['defaults', { config: fast }],
  ['a router', { config: fast, args: ['router'] }],
  ['exit on zero', { env: onZero, stub: { counts: [3, 1, 0] } }],
  ['exit on zero, no counter', { env: onZero, stub: { counts: ['none'] } }],
  [
    'exit on zero, errors',
    { env: onZero, stub: { counts: [1, 'error', 2, 'error', 'error', 'error', 'error', 'error', 9] } },
  ],
];
for (const [what, options] of settings) {
  agree(`SIGTERM, ${what}`, options, async (running) => {
    running.agent.process.kill('SIGTERM');
    return ended(running);
  });
}

agree('a second SIGTERM', { config: { terminationDrainDuration: '2s' } }, async (running) => {
  running.agent.process.kill('SIGTERM');
  await until('the drain', () => running.stubLog().some((line) => line.startsWith('POST')), 60_000);
  running.agent.process.kill('SIGTERM');
  return ended(running);
});

agree('during the drain the status port is closed', { config: { terminationDrainDuration: '3s' } }, async (running) => {
  running.agent.process.kill('SIGTERM');
  await until('the drain', () => running.stubLog().some((line) => line.startsWith('POST')), 60_000);
  const { status } = await running.request('/healthz/ready');
  return { status, ...((await ended(running)) as object) };
});

agree('/drain, then SIGTERM', { config: fast }, async (running) => {
  assert.equal((await running.request('/drain', { method: 'POST' })).status, 200);
  await until('the drain', () => running.stubLog().some((line) => line.startsWith('POST')), 60_000);
  assert.equal((await running.request('/healthz/ready')).status, 200);
  running.agent.process.kill('SIGTERM');
  return ended(running);
});

agree('/quitquitquit', { config: fast }, async (running) => {
  await running.request('/quitquitquit', { method: 'POST' }); // Istio's may be gone before it has answered
  return ended(running);
});

agree('Envoy ends by itself', { stub: { endsWith: 3 } }, async (running) => {
  writeFileSync(join(running.folder, 'end'), '');
  return ended(running);
});

const elsewhere = Object.values(networkInterfaces())
  .flat()
  .find((each) => each?.internal === false && each.family === 'IPv4')?.address;

/** Requests to the status port. The texts of the answers may differ, status and encoding may not. */
const statusRequests: readonly (readonly [path: string, how?: RequestOptions])[] = [
  ...[
    '/healthz/ready',
    '/metrics',
    '/stats/prometheus',
    '/quitquitquit',
    '/drain',
    '/debug/ndsz',
    '/',
    '/nothing',
    '/healthz',
    '/healthz/ready/',
  ].flatMap((path) => ['GET', 'HEAD', 'PUT'].map((method) => [path, { method }] as const)),
  ['/healthz/ready', { method: 'POST' }],
  ['/healthz/ready?x=y'],
  ['//healthz/ready'],
  ['/debug/pprof/'],
  ['/metrics', { headers: { 'accept-encoding': 'gzip' } }],
  ['/metrics', { headers: { 'accept-encoding': 'gzip, zstd' } }],
  ['/metrics', { headers: { 'accept-encoding': 'zstd;q=0.1, gzip;q=0.2' } }],
  ['/metrics', { headers: { 'accept-encoding': 'br, identity' } }],
  ['/app-health/a/livez'],
  ['/app-lifecycle/a/prestopz', { method: 'POST' }],
  ...(['/healthz/ready', '/metrics', '/quitquitquit', '/drain', '/debug/ndsz', '/app-health/a/livez'] as const).flatMap(
    (path) => ['GET', 'POST'].map((method) => [path, { method, host: elsewhere ?? '' }] as const),
  ),
];

/** Intended differences, see docs/reference/agent-differences.md. */
const intendedDifferences: readonly string[] = ['GET //healthz/ready {}', 'GET /debug/pprof/ {}'];

agree('access to the paths of the status port', {}, async (running) => {
  assert.ok(elsewhere !== undefined, 'this machine has only loopback addresses');
  const results: Record<string, string> = {};
  for (const [path, how] of statusRequests) {
    const { status, headers } = await running.request(path, how);
    const name = `${how?.host === undefined ? '' : 'from elsewhere '}${how?.method ?? 'GET'} ${path} ${JSON.stringify(how?.headers ?? {})}`;
    if (!intendedDifferences.includes(name)) results[name] = `${status} ${headers['content-encoding'] ?? ''}`;
  }
  return results;
});

const paths = ['/ok', 'ok', '/ok?a=b', '/missing', '/broken', '/same', '/other', '/loop', '/large', '/late'] as const;

/** Handlers of every kind, by the paths of their probes. */
function probers(app: App): Record<string, object> {
  const http = (port: number, path: string, more: object = {}): object => ({
    httpGet: { port, path, ...more },
    timeoutSeconds: 1,
  });
  const handlers: Record<string, object> = {
    ...Object.fromEntries(paths.map((path, i) => [`http${i}`, http(app.http, path)])),
    host: http(app.http, '/ok', { host: '203.0.113.9' }),
    headers: http(app.http, '/ok', { httpHeaders: [{ name: 'X-Own', value: 'yes' }] }),
    https: http(app.https, '/ok', { scheme: 'HTTPS' }),
    h2: http(app.h2, '/ok', { scheme: 'HTTPS' }),
    refused: http(app.closed, '/ok'),
    tcp: { tcpSocket: { port: app.tcp }, timeoutSeconds: 1 },
    tcprefused: { tcpSocket: { port: app.closed }, timeoutSeconds: 1 },
    ...Object.fromEntries(
      ['', 'unhealthy', 'unknown'].map((service, i) => [
        `grpc${i}`,
        { grpc: { port: app.grpc, service }, timeoutSeconds: 1 },
      ]),
    ),
    grpcrefused: { grpc: { port: app.closed }, timeoutSeconds: 1 },
  };
  return Object.fromEntries(Object.entries(handlers).map(([name, handler]) => [`/app-health/${name}/livez`, handler]));
}

const kubelet = { 'user-agent': 'kube-probe/1.37', accept: '*/*', 'x-more': 'more', connection: 'close' };

test("as Istio's agent: probes of the application", timeLimit, async (t) => {
  const app = await startApp(t);
  const env = { ISTIO_KUBE_APP_PROBERS: JSON.stringify(probers(app)) };
  const [theirs, ours] = await Promise.all(both.map(async (who) => probed(await startAgent(t, who, { env }), app)));
  // An intended difference: after a redirect, Fairway's agent returns no body.
  assert.deepEqual(ours, { ...theirs, [`/app-health/http${paths.indexOf('/same')}/livez`]: [200, ''] });
});

/** The status and the request that the application received, for each probe. */
async function probed(running: RunningAgent, app: App): Promise<Record<string, unknown>> {
  const results: Record<string, unknown> = {};
  for (const path of Object.keys(probers(app))) {
    const headers = { ...kubelet, host: `10.0.0.7:${running.ports.status}` };
    const { status, body } = await running.request(path, { headers });
    results[path] = [status, status === 200 && body.length > 0 ? seenByApp(body) : ''];
  }
  return results;
}

/** The application returns the request as JSON, except for large bodies, of which only the length counts. */
function seenByApp(body: Buffer): unknown {
  if (body[0] !== 123) return body.length;
  const { headers, ...results } = JSON.parse(body.toString('utf8')) as { readonly headers: Record<string, string> };
  // Go's HTTP client adds these headers; the kubelet and our agent do not.
  const { 'accept-encoding': _, referer: __, ...sent } = headers;
  return { ...results, headers: sent };
}

const accepts = [
  undefined,
  'text/plain',
  '*/*',
  'application/openmetrics-text;version=1.0.0;q=0.5,text/plain;version=0.0.4;q=0.3,*/*;q=0.1',
  'application/vnd.google.protobuf;proto=io.prometheus.client.MetricFamily;encoding=delimited;q=0.6,text/plain;q=0.2',
  'no media type;;',
] as const;
const merges: readonly (readonly [what: string, targets: (app: App) => object])[] = [
  ['nothing', () => ({ scrape: 'false' })],
  ['text', ({ http }) => ({ port: String(http), path: '/text' })],
  ['OpenMetrics', ({ http }) => ({ port: String(http), path: '/open' })],
  ['the older OpenMetrics', ({ http }) => ({ port: String(http), path: '/open1' })],
  ['another type', ({ http }) => ({ port: String(http), path: '/html' })],
  ['no server', ({ closed }) => ({ port: String(closed), path: '/text' })],
  ['missing', ({ http }) => ({ port: String(http), path: '/missing' })],
  ...(
    [
      ['several of the same type', ['/open', '/open']],
      ['several of different types', ['/open', '/text', '/unended']],
      ['several, one missing', ['/open', '/missing']],
    ] as const
  ).map(
    ([what, found]) =>
      [what, ({ http }: App) => ({ targets: found.map((path) => ({ port: String(http), path })) })] as const,
  ),
];

for (const [what, targets] of merges) {
  test(`as Istio's agent: merged metrics, the application has ${what}`, timeLimit, async (t) => {
    const app = await startApp(t);
    const env = { ISTIO_PROMETHEUS_ANNOTATIONS: JSON.stringify(targets(app)) };
    const [theirs, ours] = await Promise.all(both.map(async (who) => merged(await startAgent(t, who, { env }))));
    assert.deepEqual(ours, theirs);
  });
}

/** Text and type without the agents' own metrics, and the requests to Envoy. */
async function merged(running: RunningAgent): Promise<unknown> {
  const results: unknown[] = [];
  for (const accept of accepts) {
    const headers = {
      'user-agent': 'Prometheus/3',
      'x-prometheus-scrape-timeout-seconds': '5',
      ...(accept === undefined ? {} : { accept }),
    };
    const { status, headers: answered, body } = await running.request('/stats/prometheus?usedonly', { headers });
    const lines = body
      .toString('utf8')
      .split('\n')
      .filter((line) => !line.includes('istio_agent_'));
    results.push([status, answered['content-type'], lines]);
  }
  return {
    results,
    asked: running
      .stubLog()
      .filter((line) => line.startsWith('metrics'))
      .map(sameParameters),
  };
}

agree("names of the agent's own metrics", {}, async (running) => {
  const { body } = await running.request('/metrics');
  const names = Array.from(
    body.toString('utf8').matchAll(/^# TYPE (istio_agent_\S+) (\w+)/gm),
    ([, name, type]) => `${name} ${type}`,
  );
  return names.filter((name) => !isDifferent(name)).toSorted();
});

/**
 * Ours has no metrics of Go's runtime. It reports 0 for failures that never happened, and Istio's agent reports
 * nothing.
 */
function isDifferent(name: string): boolean {
  return name.startsWith('istio_agent_go_') || name.startsWith('istio_agent_scrape_failures_total');
}

/**
 * Ignores the order, weights and duplicates. Istio's agent repeats its plain type after a scraper has sent a wildcard,
 * because it changes a shared list.
 */
function sameParameters(line: string): string {
  const words = line.split(/[\s;,]+/).filter((word) => !word.startsWith('q='));
  return [...new Set(words)].toSorted().join(' ');
}
