// The agent as a single file: it works like the sources, starts fast, and needs little memory. Prints the measured
// values.
import assert from 'node:assert/strict';
import { execFile, execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  constants,
  mkdtempSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { buildAgent } from '../../scripts/build-agent.ts';
import { version } from '../../src/cli/shared/version.ts';
import { crashEnvoy } from './crash.ts';
import { startLoad } from './load.ts';
import { furtherGoalMb, goalMb, measureAgent } from './measure.ts';
import { freePorts, startScene, timeLimit, until, waitUntilReady } from './scene.ts';
import { frequentRenewal, nextCertificate, startSecureScene, waitForMtls } from './secure-scene.ts';
import { startApp } from './servers.ts';

const folder = mkdtempSync(join(tmpdir(), 'agent-built-'));
let built = '';
before(() => {
  built = buildAgent('linux-x64', folder);
});
after(() => rmSync(folder, { recursive: true }));

test('the file runs without other files, and ignores configuration files in the working folder', timeLimit, () => {
  const run = (...args: readonly string[]): string =>
    execFileSync(built, args, { cwd: folder, env: {}, encoding: 'utf8' });
  assert.equal(run('version', '-s'), `${version}\n`);
  assert.match(run('proxy', '--help'), /FAIRWAY_DRAIN_DEADLINE/);
  writeFileSync(join(folder, '.env'), 'PROXY_CONFIG={"statusPort":9}\n');
  const result = spawnSync(built, ['request', '--debug-port=9', 'GET', 'x'], { cwd: folder, env: {} });
  assert.equal(result.status, 2, 'the status port in .env is not used');
});

test('request prints a long response completely, also to a slow reader', timeLimit, async (t) => {
  const server = createServer((_, response) => response.end('x'.repeat(3e6)));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const script = `${built} request --debug-port=${port} GET x | (sleep 1; wc -c)`;
  const env = { PATH: process.env['PATH'], PROXY_CONFIG: `{"statusPort":${port}}` };
  assert.equal((await promisify(execFile)('sh', ['-c', script], { env })).stdout, '3000001\n');
});

test('the built agent drains under load without losing requests', timeLimit, async (t) => {
  const scene = await startScene(t, {
    agent: built,
    env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '3s' },
  });
  await startApp(t, scene.ports.app);
  await waitUntilReady(scene);
  const loads = (['http1', 'http2'] as const).map((protocol) =>
    startLoad({ port: scene.ports.inbound, perSecond: 100, path: '/ms/50', protocol }),
  );
  await new Promise((resolve) => setTimeout(resolve, 500));
  scene.agent.process.kill('SIGTERM');
  await new Promise((resolve) => setTimeout(resolve, 1000));
  const results = await Promise.all(loads.map((load) => load.stop()));
  assert.deepEqual(
    results.flatMap(({ lost }) => lost),
    [],
  );
  assert.equal((await scene.agent.ended).code, 0);
});

test('the built agent gets certificates, and renews them under load', timeLimit, async (t) => {
  const scene = await startSecureScene(t, { agent: built, ...frequentRenewal });
  await startApp(t, scene.ports.app);
  await waitUntilReady(scene);
  await waitForMtls(scene);
  const load = startLoad({ port: scene.ports.outbound, perSecond: 100, path: '/ms/5', protocol: 'http1' });
  for (let serial: string | undefined, times = 0; times < 3; times++) serial = await nextCertificate(scene, serial);
  assert.deepEqual((await load.stop()).lost, []);
});

test(
  'the built agent exits with the status of a crashed Envoy, and replaces an Envoy that was left behind',
  timeLimit,
  async (t) => {
    const crashed = await startScene(t, { agent: built });
    await waitUntilReady(crashed);
    crashEnvoy(crashed.envoyPid());
    assert.equal((await crashed.agent.ended).code, 139);
    const killed = await startScene(t, { agent: built });
    await waitUntilReady(killed);
    const orphanedPid = killed.envoyPid();
    killed.agent.process.kill('SIGKILL');
    await killed.agent.ended;
    const next = killed.startAgain();
    await until('the next proxy', () => next.log().some(({ msg }) => msg === 'proxy is ready'));
    assert.notEqual(killed.envoyPid(), orphanedPid);
  },
);

test('the built agent needs at most 150 ms of CPU time to start, and 64 MB of memory', timeLimit, async (t) => {
  const found = await measureAgent(t, { agent: built });
  process.stderr.write(`${JSON.stringify(found)}\n`);
  // CPU time, because other processes of the machine change the elapsed time. `npm run bench -- agent` checks that.
  assert.ok(found.startCpuMs <= 150, `start: ${found.startCpuMs} ms of CPU time`);
  assert.ok(found.rss25kMb <= goalMb, `RSS ${found.rss25kMb} MB`);
  assert.ok(
    found.rss25kMb <= found.rss5kMb * 1.05,
    `RSS ${found.rss5kMb} MB after 5,000 polls, ${found.rss25kMb} MB after 25,000`,
  );
  assert.ok(found.pssFurtherMb <= furtherGoalMb, `each further agent uses ${found.pssFurtherMb} MB`);
});

for (const maxVersion of ['TLSv1.2', 'TLSv1.3'] as const)
  test(`an HTTPS probe with ${maxVersion} accepts a certificate that may not sign`, timeLimit, async (t) => {
    const [path, file] = ['/app-health/app/livez', join(folder, 'app.pem')];
    const args = `req -x509 -newkey rsa:2048 -nodes -subj /CN=app -keyout ${file} -addext keyUsage=keyEncipherment`;
    const cert = execFileSync('openssl', args.split(' '), { stdio: 'pipe' });
    const statuses = [200, 200, 503, 200];
    const answers = statuses.values();
    const options = { cert, key: readFileSync(file), maxVersion };
    const app = createTlsServer(options, (_, response) => response.writeHead(answers.next().value ?? 0).end('text'));
    let rejections = 0;
    app.on('tlsClientError', () => rejections++);
    t.after(() => app.close());
    await once(app.listen(0, '127.0.0.1'), 'listening');
    const httpGet = { path: '/', port: (app.address() as AddressInfo).port, scheme: 'HTTPS' };
    const probers = JSON.stringify({ [path]: { httpGet, timeoutSeconds: 20 } });
    const scene = await startScene(t, {
      agent: built,
      env: { ISTIO_KUBE_APP_PROBERS: probers, INSTANCE_IP: '127.0.0.1' },
    });
    await waitUntilReady(scene);
    for (const status of statuses)
      assert.equal((await fetch(`http://127.0.0.1:${scene.ports.status}${path}`)).status, status);
    assert.equal(rejections, 1, 'the agent remembers that Bun has rejected the certificate');
  });

test('the agent answers while its log is not read, and writes the lines later', timeLimit, async (t) => {
  const [pipe, agent] = [join(folder, 'log'), join(folder, 'logging-agent')];
  execFileSync('mkfifo', [pipe]);
  const log = openSync(pipe, constants.O_RDWR | constants.O_NONBLOCK);
  t.after(() => closeSync(log));
  const capacity = writeSync(log, Buffer.alloc(2 ** 21));
  writeFileSync(agent, `#!/bin/sh\nexec ${built} "$@" > ${pipe}\n`, { mode: 0o755 });
  const { ports } = await startScene(t, { agent });
  const url = `http://127.0.0.1:${ports.status}/healthz/ready`;
  await until(
    'the answer',
    async () => (await fetch(url, { signal: AbortSignal.timeout(5000) }).catch(() => undefined))?.ok === true,
  );
  assert.equal(readSync(log, Buffer.alloc(capacity)), capacity);
  const reader = spawn('grep', ['-q', 'source of the workload certificate', pipe], { timeout: 30_000 });
  assert.deepEqual(await once(reader, 'exit'), [0, null]);
});

for (const unit of ['mxagent', 'fairway-agent'])
  test(`with the environment of ${unit}.service, the agent reserves less than 400 MB`, timeLimit, async (t) => {
    const lines = readFileSync(`deploy/vm/${unit}.service`, 'utf8').matchAll(/\b((?:BUN|MIMALLOC)_\w+)=(\S+)/g);
    const scene = await startScene(t, {
      agent: built,
      env: Object.fromEntries([...lines].map((each) => each.slice(1))),
    });
    await waitUntilReady(scene);
    const [, kb] = /^VmData:\s*(\d+)/m.exec(readFileSync(`/proc/${scene.agent.process.pid}/status`, 'utf8')) ?? [];
    assert.ok(Number(kb) < 400_000, `${kb} kB`);
  });

test('`fairway agent` exits while it forwards a hook that does not end', timeLimit, async (t) => {
  const [port = 0] = await freePorts(1);
  const app = createServer((request) => request.resume()).listen(port, '127.0.0.1');
  t.after(() => app.close().closeAllConnections());
  const agent = join(folder, 'fairway-agent');
  const main = fileURLToPath(new URL('../../src/cli/main.ts', import.meta.url));
  writeFileSync(agent, `#!/bin/sh\nexec ${process.execPath} ${main} agent "$@"\n`, { mode: 0o755 });
  const path = '/app-lifecycle/app/prestopz';
  const probers = JSON.stringify({ [path]: { httpGet: { path: '/', port } } });
  const env = { ISTIO_KUBE_APP_PROBERS: probers, INSTANCE_IP: '127.0.0.1' };
  const scene = await startScene(t, { agent, env, config: { terminationDrainDuration: '1s' } });
  await waitUntilReady(scene);
  fetch(`http://127.0.0.1:${scene.ports.status}${path}`).catch(() => undefined);
  await once(app, 'request');
  scene.agent.process.kill('SIGTERM');
  await until('the exit', () => scene.agent.process.exitCode === 0, 30_000);
});
