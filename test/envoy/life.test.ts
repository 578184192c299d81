// Start order, readiness and crashes with the real Envoy.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { nodeProcesses } from '../../src/adapters/node/processes.ts';
import { agentFile } from '../rig/fairway-command.ts';
import { writeListeners } from './bootstrap.ts';
import { crashEnvoy } from './crash.ts';
import { getOnce, startLoad } from './load.ts';
import { envoyVersions } from './parts.ts';
import { runConcurrently } from './run-concurrently.ts';
import { hasLogged, type Scene, startScene, timeLimit, until, waitUntilReady } from './scene.ts';
import { startApp } from './servers.ts';

const test = runConcurrently('start and crashes');

/** `fairway agent wait`, as a postStart hook runs it. */
function wait({ ports }: Scene, seconds: number): Promise<number | null> {
  const args = [
    'wait',
    '--url',
    `http://127.0.0.1:${ports.envoyStatus}/healthz/ready`,
    '--periodMillis=50',
    `--timeoutSeconds=${seconds}`,
  ];
  const child = spawn(process.execPath, [agentFile, ...args], { stdio: 'ignore' });
  return new Promise((resolve) => child.on('exit', resolve));
}

test('after `wait` the first request of the application succeeds; before it, requests fail', timeLimit, async (t) => {
  const scene = await startScene(t, { prepare: ({ folder, ports }) => writeListeners(folder, ports, 'refused') });
  await startApp(t, scene.ports.elsewhere);
  await assert.rejects(getOnce(scene.ports.outbound, '/'), /ECONNREFUSED/);
  const waitExit = wait(scene, 20);
  await until('Envoy is up', () =>
    getOnce(scene.ports.admin, '/server_info').then(
      () => true,
      () => false,
    ),
  );
  await assert.rejects(getOnce(scene.ports.envoyStatus, '/healthz/ready'), /status 503/);
  writeListeners(scene.folder, scene.ports);
  assert.equal(await waitExit, 0);
  await getOnce(scene.ports.outbound, '/');
});

test('`wait` times out if the proxy never gets its configuration', timeLimit, async (t) => {
  const scene = await startScene(t, { prepare: ({ folder, ports }) => writeListeners(folder, ports, 'refused') });
  assert.equal(await wait(scene, 1), 69);
});

test('if Envoy crashes, the agent exits with 128 + signal and writes the termination message', timeLimit, async (t) => {
  const scene = await startScene(t);
  await waitUntilReady(scene);
  crashEnvoy(scene.envoyPid());
  const { code } = await scene.agent.ended;
  assert.equal(code, 139);
  assert.match(
    readFileSync(join(scene.folder, 'termination-log'), 'utf8'),
    /Envoy exited unexpectedly while serving: signal SIGSEGV/,
  );
  assert.equal(existsSync(join(scene.folder, 'config', 'envoy.pid')), false);
});

test('if Envoy rejects its bootstrap, the agent exits with its exit code', timeLimit, async (t) => {
  const scene = await startScene(t, { config: { customConfigFile: '/dev/null' } });
  assert.equal((await scene.agent.ended).code, 1);
});

test('after an agent was killed, the next one stops its Envoy and starts a new one', timeLimit, async (t) => {
  const scene = await startScene(t);
  await startApp(t, scene.ports.app);
  await waitUntilReady(scene);
  const orphanedPid = scene.envoyPid();
  scene.agent.process.kill('SIGKILL');
  assert.equal((await scene.agent.ended).signal, 'SIGKILL');
  await getOnce(scene.ports.inbound, '/');
  const next = scene.startAgain();
  await until('the next proxy is ready', hasLogged(next, 'proxy is ready'));
  assert.notEqual(scene.envoyPid(), orphanedPid);
  assert.equal(nodeProcesses().startTicks(orphanedPid), undefined);
  await getOnce(scene.ports.inbound, '/');
  next.process.kill('SIGTERM');
  next.process.kill('SIGTERM');
  assert.equal((await next.ended).code, 0);
});

test('merged metrics contain those of the agent and of Envoy', timeLimit, async (t) => {
  const scene = await startScene(t);
  await waitUntilReady(scene);
  const text = await (await fetch(`http://127.0.0.1:${scene.ports.status}/stats/prometheus`)).text();
  assert.match(text, /^istio_agent_startup_duration_seconds \d/m);
  assert.match(text, /^envoy_server_live\{\} 1$/m);
});

for (const version of envoyVersions) {
  test(
    `Envoy ${version} becomes ready, and drains at 200 requests per second without losing any`,
    timeLimit,
    async (t) => {
      const scene = await startScene(t, {
        version,
        env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '3s' },
      });
      await startApp(t, scene.ports.app);
      await waitUntilReady(scene);
      const loads = (['http1', 'http2'] as const).map((protocol) =>
        startLoad({ port: scene.ports.inbound, perSecond: 100, path: '/ms/20', protocol }),
      );
      await pause(500);
      scene.agent.process.kill('SIGTERM');
      await pause(1000);
      const results = await Promise.all(loads.map((load) => load.stop()));
      assert.deepEqual(
        results.flatMap(({ lost }) => lost),
        [],
      );
      assert.equal((await scene.agent.ended).code, 0);
    },
  );
}
