// `proxy` on a host in virtual time: which requests and signals Envoy gets, and when.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runProxy } from './agent.ts';
import { answer, fakeHost, readyEnvoy, refused } from './testing/fake-host.ts';
import { runWait } from './wait.ts';

const env = {
  PROXY_CONFIG: '{"customConfigFile":"/b.json","configPath":"/etc/p"}',
  FAIRWAY_DRAIN_DEADLINE: '28s',
  FILE_MOUNTED_CERTS: 'true',
};
const filesWithAnnotations = (annotations: string): Record<string, string> => ({
  './etc/istio/pod/annotations': annotations,
});

function messages(lines: readonly string[]): string[] {
  return lines.map((line) => line.split('\t')[2] ?? line);
}

test('the agent starts Envoy, logs when it is ready, drains it after SIGTERM, and stops it', async () => {
  const host = fakeHost();
  const code = runProxy(['sidecar'], env, host);
  await host.advance(10);
  assert.equal(host.spawned[0]?.path, '/usr/local/bin/envoy');
  assert.equal(host.written.get('/etc/p/envoy.pid'), '{"pid":4711,"startTicks":99,"agent":{"pid":42,"startTicks":7}}');
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 200);
  await host.advance(9990);
  host.terminate();
  await host.advance(0);
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 503);
  await host.advance(5000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['15000 SIGTERM']);
  assert.deepEqual(
    host.requests.filter((line) => line.includes('POST')),
    [
      '0 POST 15000 /runtime_modify?fairway.health_limit=100',
      '10000 POST 15000 /drain_listeners?inboundonly&graceful',
      '10000 POST 15000 /runtime_modify?fairway.health_limit=0',
    ],
  );
  assert.equal(host.written.has('/etc/p/envoy.pid'), false);
  assert.deepEqual(messages(host.lines), [
    'source of the workload certificate',
    'SDS server started',
    'no process or TCP port of the application is known, so the drain will wait until it has no outbound connection',
    'proxy is ready',
    'draining',
    'stopping the proxy',
    'proxy has exited',
  ]);
});

test('the agent checks readiness every 100 ms until Envoy is ready', async () => {
  let checks = 0;
  const host = fakeHost({ fetch: (request) => (checks++ < 3 ? refused : readyEnvoy(request)) });
  void runProxy([], env, host);
  await host.advance(1000);
  assert.ok(
    host.lines.some((line) => line.includes('proxy is ready\tafterMs=300')),
    host.lines.join('\n'),
  );
});

test('exit on zero reads the counters and waits for the application', async () => {
  const podEnv = {
    ...env,
    EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true',
    MINIMUM_DRAIN_DURATION: '1s',
    ISTIO_META_POD_PORTS: '[{"containerPort":8080}]',
    INSTANCE_IP: '10.0.0.7',
  };
  let appAlive = true;
  const dials: string[] = [];
  const host = fakeHost({
    fetch: (request) =>
      request.path.includes('downstream')
        ? answer(200, 'listener.0.0.0.0_15006.downstream_cx_active: 0\n')
        : readyEnvoy(request),
    dial: (port, target) => {
      dials.push(`${target}:${port}`);
      return { kind: appAlive && target === '10.0.0.7' ? 'open' : 'refused' };
    },
  });
  const code = runProxy(['sidecar'], podEnv, host);
  await host.advance(0);
  host.terminate();
  await host.advance(4000);
  assert.deepEqual(host.signals, []);
  appAlive = false;
  await host.advance(3000);
  assert.equal(await code, 0);
  assert.deepEqual(dials.slice(0, 2), ['127.0.0.1:8080', '10.0.0.7:8080']);
  assert.equal(host.signals.length, 1);
  assert.ok(host.requests.some((line) => line.endsWith('/stats?usedonly&filter=downstream_cx_active$')));
});

for (const [args, filter] of [
  [
    [],
    '(downstream_cx_(http1_)?active|downstream_rq_active|downstream_cx_tx_bytes_buffered|^http2.pending_send_bytes)',
  ],
  [['--without', 'exit-on-zero'], 'downstream_cx_active'],
  [['--compat', 'istio'], 'downstream_cx_active'],
] as const)
  test(`--exit-on-zero requests ${args.join(' ')}: the agent queries ${filter}`, async () => {
    const host = fakeHost({
      fetch: (request) => (request.path.includes('downstream') ? answer(200, 'x.y: 0\n') : readyEnvoy(request)),
    });
    const podEnv = { ...env, EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '0s' };
    const code = runProxy(['sidecar', '--exit-on-zero', 'requests', ...args], podEnv, host);
    await host.advance(0);
    host.terminate();
    await host.advance(3000);
    assert.equal(await code, 0);
    assert.ok(
      host.requests.some((line) => line.endsWith(`/stats?usedonly&filter=${filter}$`)),
      host.requests.join('\n'),
    );
  });

test('with FAIRWAY_APP_RUNNING the agent waits for the processes of the application, and does not connect to its ports', async () => {
  const podEnv = {
    ...env,
    ISTIO_META_POD_PORTS: '[{"containerPort":8080}]',
    FAIRWAY_APP_RUNNING: '/running/app:/running/worker',
    FAIRWAY_DRAIN_DEADLINE: '60s',
  };
  const host = fakeHost();
  host.files.write('/running/app', '');
  host.files.write('/running/worker', '');
  const code = runProxy(['sidecar'], podEnv, host);
  await host.advance(0);
  host.terminate();
  await host.advance(20_000);
  host.files.remove('/running/app');
  await host.advance(10_000);
  assert.deepEqual(host.signals, []);
  host.files.remove('/running/worker');
  await host.advance(100);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['30050 SIGTERM']);
  const draining = host.lines.find((line) => line.includes('draining'));
  assert.match(draining ?? '', /waitsForProcesses=.*\/running\/app.*\/running\/worker/);
});

/** A row of /proc/net/tcp: an application's connection that was redirected to Envoy. */
const outboundRow =
  '   3: 0700000A:3A99 0700000A:C350 01 00000000:00000000 00:00000000 00000000  1337        0 4242 1\n';

test('Envoy runs until an application without ports has closed its outbound connections', async () => {
  const host = fakeHost({ files: { '/proc/net/tcp': outboundRow } });
  const code = runProxy(['sidecar'], env, host);
  await host.advance(0);
  host.terminate();
  await host.advance(15_500);
  assert.deepEqual(host.signals, []);
  host.files.write('/proc/net/tcp', outboundRow.replace(' 01 ', ' 06 '));
  await host.advance(2000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['17000 SIGTERM']);
});

for (const [what, socket, args, waits] of [
  ['a socket that Envoy has closed', '3A9E 0800000A:C350 04 00100000:0 00:0 00000000 0 0 0', [], true],
  ['an idle connection of Envoy', '3A9E 0800000A:C350 01 00100000:0 00:0 00000000 1337 0 77', [], true],
  ['a socket on another port', '0016 0800000A:C350 04 00100000:0 00:0 00000000 0 0 0', [], false],
  ['a client that is gone', '3A9E 0800000A:C350 01 00100000:0 01:200 00000003 1337 0 77', [], false],
  ['a slow client that is gone', '3A9E 0800000A:C350 01 00100000:0 04:200 00000000 1337 3 77', [], false],
  ['a small rest', '3A9E 0800000A:C350 04 00000001:0 00:0 00000000 0 0 0', [], false],
  ['--compat istio', '3A9E 0800000A:C350 04 00100000:0 00:0 00000000 0 0 0', ['--compat', 'istio'], false],
] as const)
  test(`exit on zero ${waits ? 'waits' : 'does not wait'} for a send queue: ${what}`, async () => {
    const stats = answer(200, 'listener.0.0.0.0_15006.downstream_cx_active: 0\n');
    const host = fakeHost({
      files: { '/proc/net/tcp': `1: 0700000A:${socket}\n` },
      fetch: (request) => (request.path.includes('downstream') ? stats : readyEnvoy(request)),
    });
    const code = runProxy(['sidecar', ...args], { ...env, EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true' }, host);
    await host.advance(0);
    host.terminate();
    await host.advance(15_000);
    assert.equal(host.signals.length === 0, waits);
    host.files.write('/proc/net/tcp', '');
    await host.advance(3000);
    assert.equal(await code, 0);
  });

for (const [what, ticksPerPoll, args, waits] of [
  ['is busy', 150, [], true],
  ['hangs', 0, [], false],
  ['is busy, with --compat istio', 150, ['--compat', 'istio'], false],
] as const)
  test(`exit on zero ${waits ? 'waits' : 'does not wait'} for the counters of an Envoy that ${what}`, async () => {
    let ticks = 0;
    const host = fakeHost({
      fetch: (request) => {
        ticks += ticksPerPoll;
        host.files.write('/proc/4711/task/4711/stat', `4711 (envoy) R 1 1 1 0 -1 0 0 0 0 0 ${ticks} 7 0 0`);
        const timeOut = { kind: 'failed', problem: 'no response within 2000 ms' } as const;
        return request.path.includes('downstream') ? timeOut : readyEnvoy(request);
      },
    });
    const podEnv = { ...env, EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', FAIRWAY_DRAIN_DEADLINE: '10m' };
    const code = runProxy(['sidecar', ...args], podEnv, host);
    await host.advance(0);
    host.terminate();
    await host.advance(50_000);
    assert.equal(host.signals.length === 0, waits);
    await host.advance(20_000);
    assert.notEqual(host.signals.length, 0, 'the wait ends after 60 polls');
    assert.equal(await code, 0);
  });

test('Envoy runs until the processes of other containers have ended, if the pod shares them', async () => {
  const host = fakeHost({ othersRun: (nowMs) => nowMs < 12_100 });
  const code = runProxy(['sidecar'], { ...env, ISTIO_META_POD_PORTS: '[{"containerPort":8080}]' }, host);
  await host.advance(0);
  host.terminate();
  await host.advance(13_000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['12250 SIGTERM']);
});

for (const [what, more] of [
  ['Envoy', {}],
  ['proxyless gRPC', { DISABLE_ENVOY: 'true', GRPC_XDS_BOOTSTRAP: '/g.json', OUTPUT_CERTS: '/certs' }],
] as const)
  test(`${what} that was never ready: after SIGTERM the agent exits with 69, with --compat istio with 0`, async () => {
    const exitCode = async (args: readonly string[]): Promise<number> => {
      const host = fakeHost({ fetch: () => refused });
      const code = runProxy(['sidecar', ...args], { ...env, ...more }, host);
      await host.advance(1000);
      host.terminate();
      await host.advance(30_000);
      return code;
    };
    assert.deepEqual([await exitCode([]), await exitCode(['--compat', 'istio'])], [69, 0]);
  });

test('an application without ports has the whole drain after the sleep of the shutdown guard', async () => {
  const host = fakeHost({ files: filesWithAnnotations('fairway.dev/shutdown-guard="7"') });
  const code = runProxy(['sidecar'], env, host);
  await host.advance(1000);
  host.terminate();
  await host.advance(30_000);
  assert.deepEqual([await code, host.signals], [0, ['14000 SIGTERM']]);
});

test('after SIGTERM a ready proxy exits with 69 only if its last `wait` has timed out', async () => {
  const exitCode = async (...timeouts: number[]): Promise<number> => {
    const host = fakeHost();
    for (const path of ['./etc/istio/proxy', './etc/istio/proxy/wait-failed']) host.files.write(path, '');
    const code = runProxy(['sidecar'], env, host);
    await host.advance(1000);
    for (const seconds of timeouts)
      await Promise.all([runWait([`--timeoutSeconds=${seconds}`], host), host.advance(1000)]);
    host.terminate();
    await host.advance(30_000);
    return code;
  };
  assert.deepEqual([await exitCode(0), await exitCode(), await exitCode(0, 1)], [69, 0, 0]);
});

test('if Envoy exits by itself, the agent returns its status and writes the termination message', async () => {
  const host = fakeHost();
  const code = runProxy(['sidecar'], env, host);
  await host.advance(500);
  host.endEnvoy({ kind: 'signal', name: 'SIGSEGV', number: 11 });
  await host.advance(0);
  assert.equal(await code, 139);
  assert.equal(host.written.get('/dev/termination-log'), 'Envoy exited unexpectedly while serving: signal SIGSEGV');
});

test('with --compat istio the status port closes at SIGTERM, Envoy is killed, and an Envoy that exits by itself is a success', async () => {
  const host = fakeHost();
  const code = runProxy(['sidecar', '--compat', 'istio'], env, host);
  await host.advance(0);
  host.terminate();
  await host.advance(0);
  assert.equal(await host.ask({ path: '/healthz/ready' }), undefined);
  await host.advance(5000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['5000 SIGKILL']);
  const crashing = fakeHost();
  const crashed = runProxy(['sidecar'], { ...env, FAIRWAY_COMPAT: 'istio' }, crashing);
  await crashing.advance(0);
  crashing.endEnvoy({ kind: 'code', code: 1 });
  await crashing.advance(0);
  assert.equal(await crashed, 0);
  assert.equal(crashing.written.has('/dev/termination-log'), false);
});

test('if the program of Envoy does not exist, the exit code is 127', async () => {
  const host = fakeHost({ notStarted: 'spawn /usr/local/bin/envoy ENOENT' });
  assert.equal(await runProxy([], env, host), 127);
  assert.match(host.lines.join('\n'), /proxy exited unexpectedly.*ENOENT/);
});

test('if the status port is taken, the exit code is 69 and Envoy is not started', async () => {
  const host = fakeHost({ portTaken: true });
  assert.equal(await runProxy([], env, host), 69);
  assert.equal(host.spawned.length, 0);
});

test('an Envoy that an earlier agent left behind is stopped first: SIGTERM, then SIGKILL', async () => {
  const host = fakeHost({ deaf: true, files: { '/etc/p/envoy.pid': '{"pid":77,"startTicks":5}' } });
  host.alive.set(77, 5);
  void runProxy([], env, host);
  await host.advance(0);
  assert.equal(host.spawned.length, 0);
  await host.advance(1100);
  assert.deepEqual(host.signals, ['0 SIGTERM 77', '1000 SIGKILL 77']);
  assert.equal(host.spawned.length, 1);
});

test('an old Envoy that still answers does not make the new one ready', async () => {
  let isNew = false;
  const host = fakeHost({
    deaf: true,
    files: { '/etc/p/envoy.pid': '{"pid":77,"startTicks":5}' },
    fetch: (request) => (isNew ? refused : readyEnvoy(request)),
  });
  host.alive.set(77, 5);
  void runProxy([], env, host);
  await host.advance(0);
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 503);
  isNew = true;
  await host.advance(3000);
  assert.equal(host.spawned.length, 1);
  assert.equal((await host.ask({ path: '/healthz/ready' }))?.status, 503);
});

test('a request that arrives while the old Envoy is stopped is processed when the new one runs', async () => {
  const host = fakeHost({ deaf: true, files: { '/etc/p/envoy.pid': '{"pid":77,"startTicks":5}' } });
  host.alive.set(77, 5);
  const code = runProxy([], env, host);
  await host.advance(0);
  await host.ask({ path: '/quitquitquit', method: 'POST' });
  assert.equal(host.spawned.length, 0);
  await host.advance(3000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['0 SIGTERM 77', '1000 SIGKILL 77', '1000 SIGTERM', '2000 SIGKILL']);
});

for (const [addresses, dualStack, loopback, version] of [
  [['fd00::7'], 'false', '::1', 'v6'],
  [['fd00::7', '10.0.0.7'], 'false', '127.0.0.1', 'v4'],
  [['fd00::7', '10.0.0.7'], 'true', '::1', 'v4'],
  [['10.0.0.7', 'fd00::7'], 'true', '127.0.0.1', 'v4'],
] as const)
  test(`with the addresses ${addresses} and ISTIO_DUAL_STACK=${dualStack}, the agent uses the admin port on ${loopback}`, async () => {
    const hosts = new Set<string>();
    const host = fakeHost({
      addresses,
      fetch: (request) => {
        hosts.add(request.host);
        return readyEnvoy(request);
      },
    });
    void runProxy([], { ...env, INSTANCE_IP: addresses[0], ISTIO_DUAL_STACK: dualStack }, host);
    await host.advance(100);
    assert.deepEqual([...hosts], [loopback]);
    assert.ok(host.spawned[0]?.args.join(' ').includes(`--local-address-ip-version ${version}`));
  });

test('another process with the same PID is not stopped', async () => {
  const host = fakeHost({ files: { '/etc/p/envoy.pid': '{"pid":77,"startTicks":5}' } });
  host.alive.set(77, 6);
  void runProxy([], env, host);
  await host.advance(0);
  assert.deepEqual(host.signals, []);
  assert.equal(host.spawned.length, 1);
});

const wrong: readonly (readonly [
  what: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
  problem: RegExp,
])[] = [
  ['an unknown type', ['nonsense'], env, /nonsense.* is not a type of proxy/],
  ['an invalid flag', ['--drain-deadline', 'soon'], env, /--drain-deadline soon: not a duration/],
  ['a missing template', ['--templateFile', '/t.json'], {}, /cannot read the template.*\/t.json/],
  ['metadata that istiod cannot read', [], { ...env, ISTIO_META_DNS_CAPTURE: 'yes' }, /ISTIO_META_DNS_CAPTURE: .*yes/],
  ['a probe without a handler', [], { ...env, ISTIO_KUBE_APP_PROBERS: '{"/app-health/a/livez":{}}' }, /0 handlers/],
  [
    'a scrape of the status port',
    [],
    { ...env, ISTIO_PROMETHEUS_ANNOTATIONS: '{"scrape":"true","port":"15020"}' },
    /cannot scrape port 15020/,
  ],
  ['broken YAML', [], { PROXY_CONFIG: '{' }, /PROXY_CONFIG/],
];
for (const [what, args, agentEnv, problem] of wrong) {
  test(`${what}: the exit code is 2, and nothing is started`, async () => {
    const host = fakeHost();
    assert.equal(await runProxy(args, agentEnv, host), 2);
    assert.match(host.lines.join('\n'), problem);
    assert.equal(host.spawned.length, 0);
  });
}

for (const ports of ['{}', '[{"containerPort":0}]', '[{"containerPort":80,"name":7}]'])
  test(`invalid ports are reported once: ${ports}`, async () => {
    const host = fakeHost();
    assert.equal(await runProxy([], { ...env, ISTIO_META_POD_PORTS: ports }, host), 2);
    assert.equal(host.lines.filter((line) => line.includes('ISTIO_META_POD_PORTS')).length, 1, host.lines.join('\n'));
  });

test('an environment variable with an invalid value is logged, and the default is used', async () => {
  const host = fakeHost();
  void runProxy([], { ...env, MINIMUM_DRAIN_DURATION: 'soon' }, host);
  await host.advance(0);
  assert.match(
    host.lines[0] ?? '',
    /MINIMUM_DRAIN_DURATION=soon is not a duration such as 500ms, 5s or 1m30s; using 5s/,
  );
  assert.equal(host.spawned.length, 1);
});

test('annotations of the pod override the status port and the drain duration', async () => {
  const files = filesWithAnnotations(
    'proxy.istio.io/config="{\\"terminationDrainDuration\\": \\"2s\\"}"\nstatus.sidecar.istio.io/port="0"\n',
  );
  const host = fakeHost({ files, portTaken: true });
  const code = runProxy([], env, host);
  await host.advance(0);
  host.terminate();
  await host.advance(2000);
  assert.equal(await code, 0);
  assert.deepEqual(host.signals, ['2000 SIGTERM']);
});

test('with DNS on port 53 and as root, Envoy runs as user 1337; a compliance policy limits the ciphers', async () => {
  const host = fakeHost();
  void runProxy([], { ...env, DNS_PROXY_ADDR: '127.0.0.1:53', COMPLIANCE_POLICY: 'fips-140-2' }, host);
  await host.advance(0);
  assert.deepEqual(host.spawned[0]?.user, { uid: 1337, gid: 1337 });
  assert.match(host.spawned[0]?.env['GRPC_SSL_CIPHER_SUITES'] ?? '', /GCM/);
});

for (const port of ['15090', 'http-metrics'])
  test(`the agent starts with prometheus.io/port ${port}, and warns`, async () => {
    const host = fakeHost({ fetch: readyEnvoy });
    void runProxy([], { ...env, ISTIO_PROMETHEUS_ANNOTATIONS: JSON.stringify({ port }) }, host);
    await host.advance(100);
    assert.equal(host.spawned.length, 1);
    assert.match(host.lines.join('\n'), new RegExp(`warn.*cannot scrape port ${port}`));
  });
