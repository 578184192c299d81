// Faults from outside: a second agent in the same folder, an unexpected error, another program on Envoy's port,
// unsupported settings. Envoy keeps running, or is not started.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { FetchResult, HttpRequest } from '../../ports/host.ts';
import { runProxy } from './agent.ts';
import { readConfig } from './config.ts';
import { proxyTable } from './settings/proxy.ts';
import { readTable } from './settings/table.ts';
import { answer, fakeHost, readyEnvoy } from './testing/fake-host.ts';

const env = {
  PROXY_CONFIG: '{"customConfigFile":"/b.json","configPath":"/etc/p"}',
  FAIRWAY_EXIT_ON_ZERO: 'connections',
  MINIMUM_DRAIN_DURATION: '0s',
  FILE_MOUNTED_CERTS: 'true',
};
const pidFile = JSON.stringify({ pid: 77, startTicks: 5, agent: { pid: 76, startTicks: 4 } });

test('a second agent does not start while the first one runs an Envoy in the same folder', async () => {
  const host = fakeHost({ files: { '/etc/p/envoy.pid': pidFile } });
  for (const [pid, ticks] of [
    [76, 4],
    [77, 5],
  ] as const)
    host.alive.set(pid, ticks);
  assert.equal(await runProxy([], env, host), 69);
  assert.deepEqual([host.signals, host.spawned], [[], []]);
  assert.match(host.lines.join('\n'), /cannot start.*another agent \(pid 76\).*\(pid 77\)/);
  assert.equal(await host.ask({ path: '/healthz/ready' }), undefined, 'the status port is closed again');
});

for (const ticks of [undefined, 9])
  test(`an Envoy without its agent is stopped (the agent's PID has start time ${ticks})`, async () => {
    const host = fakeHost({ files: { '/etc/p/envoy.pid': pidFile } });
    host.alive.set(77, 5);
    if (ticks !== undefined) host.alive.set(76, ticks);
    void runProxy([], env, host);
    await host.advance(100);
    assert.deepEqual(host.signals, ['0 SIGTERM 77']);
    assert.equal(host.spawned.length, 1);
  });

test('an unexpected error is logged, and Envoy keeps running', async () => {
  const host = fakeHost();
  const code = runProxy([], env, host);
  await host.advance(100);
  for (const error of [new Error('a bug'), 'odd']) host.fail(error);
  await host.advance(100);
  const logged = host.lines.filter((line) => line.includes('unexpected error'));
  assert.equal(logged.length, 2);
  assert.match(logged[0] ?? '', /\terror\t.*Error: a bug.*faults\.test/);
  assert.deepEqual(host.signals, []);
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 200);
  host.endEnvoy({ kind: 'code', code: 0 });
  assert.equal(await code, 0);
});

test('concurrent readiness requests share one query to Envoy', async () => {
  const host = fakeHost({ fetch: () => answer(200) });
  void runProxy([], env, host);
  await host.advance(50);
  const before = host.requests.length;
  const answers = await Promise.all(Array.from({ length: 500 }, () => host.ask({ path: '/healthz/ready' })));
  assert.deepEqual([...new Set(answers.map((each) => each?.status))], [503]);
  assert.equal(host.requests.length, before + 1);
  await host.ask({ path: '/healthz/ready' });
  assert.equal(host.requests.length, before + 2, 'a later request sends a query of its own');
});

/** An Envoy that returns this text for its counters. */
function counters(text: string, cut: boolean): (request: HttpRequest) => FetchResult {
  return (request) =>
    request.path.includes('cx_active') ? ({ ...answer(200, text), cut } as FetchResult) : readyEnvoy(request);
}

test('a truncated response is not used, so the drain continues', async () => {
  const host = fakeHost({ fetch: counters('listener.0.0.0.0_80.downstream_cx_active: 0\n', true) });
  void runProxy([], env, host);
  await host.advance(100);
  host.terminate();
  await host.advance(3500);
  assert.deepEqual(host.signals, []);
  assert.match(host.lines.join('\n'), /cannot read the connection counter.*more than \d+ bytes/);
});

test('a response of megabytes without counters is shortened in the log', async () => {
  const lines = Array.from({ length: 1000 }, () => 'x'.repeat(10_000)).join('\n');
  const host = fakeHost({ fetch: counters(`listener.0.0.0.0_80.downstream_cx_active: 1\n${lines}`, false) });
  void runProxy([], env, host);
  await host.advance(100);
  host.terminate();
  await host.advance(1500);
  const logged = host.lines.filter((line) => line.includes('cannot parse some lines of the counters'));
  assert.match(logged[0] ?? '', /count=1000/);
  assert.ok((logged[0] ?? '').length < 500, logged[0]?.slice(0, 500));
});

test('a missing bootstrap override is logged, and Envoy starts without it', async () => {
  const host = fakeHost();
  void runProxy([], { ...env, ISTIO_BOOTSTRAP_OVERRIDE: '/nope' }, host);
  await host.advance(100);
  assert.match(host.lines.join('\n'), /warn\tinvalid configuration ignored.*override cannot be read: \/nope/);
  assert.equal(host.spawned.length, 1);
});

test('a bootstrap override can exclude counters, so a missing one does not end a drain', async () => {
  for (const override of ['', '/o.json']) {
    const given = { DISABLE_ENVOY: 'true', ISTIO_BOOTSTRAP_OVERRIDE: override };
    const { values: settings } = readTable(proxyTable, [], given);
    const { config } = await readConfig({ settings, role: 'router', env: given }, fakeHost());
    assert.equal(config?.policy.emitsAllCounters, override === '');
  }
});

for (const [variable, value] of [
  ['CA_PROVIDER', 'GoogleCA'],
  ['CREDENTIAL_FETCHER_TYPE', 'GoogleComputeEngine'],
] as const)
  test(`${variable}=${value} is rejected, because the certificate would come from another CA`, async () => {
    const host = fakeHost();
    assert.equal(await runProxy([], { ...env, FILE_MOUNTED_CERTS: 'false', [variable]: value }, host), 69);
    assert.match(host.lines.join('\n'), new RegExp(`cannot start.*${variable} .*${value}`));
    assert.equal(host.spawned.length, 0);
  });
