// Probes of each kind in virtual time, and which results are reported.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Health, healthPolicyOf } from '../../../core/sidecar/xds/index.ts';
import { answer, fakeHost, refused } from '../testing/fake-host.ts';
import { watchHealth } from './health.ts';

type Host = ReturnType<typeof fakeHost>;

function watched(
  host: Host,
  probe: object,
  envoyReady: () => boolean = () => true,
  { waitsForEnvoy = false, startLimitMs = 0 } = {},
) {
  const policy = healthPolicyOf(JSON.parse(JSON.stringify({ readinessProbe: { periodSeconds: 5, ...probe } })));
  assert.ok(policy !== undefined);
  const reported: string[] = [];
  const end = watchHealth({
    host,
    policy,
    waitsForEnvoy,
    startLimitMs,
    address: '10.0.0.7',
    listener: { host: '127.0.0.1', port: 15_021 },
    isEnvoyReady: () => Promise.resolve(envoyReady() ? { ready: true } : { ready: false, reason: 'no configuration' }),
    changed: (health: Health) => void reported.push(health.kind === 'healthy' ? '+' : `- ${health.message}`),
  });
  return { reported, end };
}

test('an HTTP probe checks Envoy first, then the application, and reports each change once until it is stopped', {
  timeout: 60_000,
}, async () => {
  let status = 200;
  let ready = false;
  const host = fakeHost({ fetch: () => (status === 0 ? refused : answer(status)) });
  const { reported, end } = watched(
    host,
    { initialDelaySeconds: 3, httpGet: { port: 8080, path: '/ok' } },
    () => ready,
  );
  await host.advance(2999);
  assert.deepEqual(reported, []);
  await host.advance(1);
  ready = true;
  await host.advance(5000);
  status = 503;
  await host.advance(5000);
  status = 0;
  await host.advance(10_000);
  status = 302;
  await host.advance(5000);
  end();
  status = 500;
  await host.advance(60_000);
  assert.deepEqual(reported, ['- no configuration', '+', '- status 503', '+']);
  assert.deepEqual(
    host.requests.filter((each) => each.includes('8080')),
    ['8000', '13000', '18000', '23000', '28000'].map((at) => `${at} GET 8080 /ok`),
  );
});

test('an HTTP probe follows a redirect', async () => {
  const host = fakeHost({ fetch: ({ path }) => (path === '/a' ? answer(301, '', { location: '/a/' }) : answer(503)) });
  const { reported } = watched(host, { httpGet: { port: 8080, path: '/a' } });
  await host.advance(0);
  assert.deepEqual(reported, ['- status 503']);
});

test('a proxy that starts beside another one reports nothing until Envoy is ready', async () => {
  let ready = false;
  const host = fakeHost({ fetch: () => answer(200) });
  const { reported } = watched(host, { httpGet: { port: 8080 } }, () => ready, { waitsForEnvoy: true });
  await host.advance(20_000);
  assert.equal(reported.length, 0);
  ready = true;
  await host.advance(5000);
  assert.deepEqual(reported, ['+']);
});

test('TCP, gRPC and command probes report why the application is unhealthy', { timeout: 60_000 }, async () => {
  let isWell = true;
  const host = fakeHost({
    dial: (port, name) => (isWell && port === 5432 && name === '10.0.0.7' ? { kind: 'open' } : { kind: 'refused' }),
    health: { kind: 'not-serving' },
    run: () => (isWell ? {} : { status: 3, stderr: 'no disk\n' }),
  });
  const tcp = watched(host, { tcpSocket: { port: 5432 } });
  const grpc = watched(host, { grpc: { port: 9000 } });
  const exec = watched(host, { exec: { command: ['/bin/check', '-a'] } });
  await host.advance(0);
  isWell = false;
  await host.advance(5000);
  assert.deepEqual(tcp.reported, ['+', '- refused']);
  assert.deepEqual(grpc.reported, ['- not-serving']);
  assert.deepEqual(exec.reported, ['+', '- /bin/check ended with 3: no disk']);
  assert.deepEqual(host.ran, ['/bin/check -a', '/bin/check -a']);
});

test('an Envoy that never gets ready is reported after the limit for its start, but one that drains is not', async () => {
  const host = fakeHost({ fetch: () => answer(200) });
  const probe = { httpGet: { port: 8080 }, failureThreshold: 1 };
  const stuck = watched(host, probe, () => false, { waitsForEnvoy: true, startLimitMs: 10_000 });
  let isServing = true;
  const draining = watched(host, probe, () => isServing, { waitsForEnvoy: true, startLimitMs: 10_000 });
  await host.advance(9000);
  assert.deepEqual(stuck.reported, []);
  isServing = false;
  await host.advance(9000);
  assert.deepEqual([stuck.reported, draining.reported], [['- no configuration'], ['+']]);
  for (const each of [stuck, draining]) each.end();
});

for (const [what, startLimitMs, expected] of [
  ['joins another one probes at once', 0, ['+']],
  ['starts alone waits for the initial delay', 10_000, []],
] as const)
  test(`a proxy that ${what}`, async () => {
    const host = fakeHost({ fetch: () => answer(200) });
    const probe = { initialDelaySeconds: 60, httpGet: { port: 8080 } };
    let checks = 0;
    const { reported } = watched(host, probe, () => checks++ > 0, { waitsForEnvoy: true, startLimitMs });
    await host.advance(1000);
    assert.deepEqual(reported, expected);
  });

const timedOut = { kind: 'failed', problem: 'no response within 5000 ms' } as const;
for (const [what, result, [first, last], expected] of [
  ['hangs is unhealthy until it answers again', timedOut, [2, 7], ['+', '- Envoy does not answer on port 15021', '+']],
  ['is slow for a while stays healthy', timedOut, [2, 6], ['+']],
  ['a firewall blocks from the start stays healthy', timedOut, [1, 20], ['+']],
  ['has closed its listeners in a drain stays healthy', refused, [2, 20], ['+']],
] as const)
  test(`an Envoy that ${what}`, async () => {
    let requests = 0;
    const host = fakeHost({
      fetch: ({ port }) => (port === 15_021 && ++requests >= first && requests <= last ? result : answer(200)),
    });
    const { reported, end } = watched(host, { httpGet: { port: 8080 }, periodSeconds: 1 });
    await host.advance(60_000);
    end();
    const sent = requests;
    await host.advance(60_000);
    assert.deepEqual([reported, requests], [expected, sent]);
  });
