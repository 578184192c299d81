// Drains with the real Envoy at 200 requests per second: which requests each setting loses, and how long the drain
// takes. docs/how-to/drain.md names these tests as proofs.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { holdHook } from '../../src/core/workload/index.ts';
import { podListeners, putListeners } from './bootstrap.ts';
import { getOnce, startLoad } from './load.ts';
import { runConcurrently } from './run-concurrently.ts';
import {
  type Agent,
  hasLogged,
  type Scene,
  type SceneOptions,
  startScene,
  timeLimit,
  until,
  waitUntilReady,
} from './scene.ts';
import { type AppServer, largeBytes, startApp } from './servers.ts';

const test = runConcurrently('drain under load');

const perSecond = 200;
/** Clients still send requests for this time after SIGTERM, until they have removed the endpoint. */
const propagationMs = 1000;

interface Pod extends Scene {
  readonly app: AppServer;
  readonly elsewhere: AppServer;
}

async function startPod(t: TestContext, options: SceneOptions = {}): Promise<Pod> {
  const scene = await startScene(t, options);
  const [app, elsewhere] = await Promise.all([startApp(t, scene.ports.app), startApp(t, scene.ports.elsewhere)]);
  await waitUntilReady(scene);
  return { ...scene, app, elsewhere };
}

function terminate(agent: Agent): number {
  agent.process.kill('SIGTERM');
  return performance.now();
}

function statusOf(port: number, path: string, method = 'GET'): Promise<number> {
  return new Promise((resolve, reject) => {
    get({ host: '127.0.0.1', port, path, method, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode ?? 0);
    }).on('error', reject);
  });
}

/**
 * An upper limit that a busy machine can keep, but shorter than the next reason to exit (a drain of 20 s, the deadline
 * of 25 s).
 */
const soonMs = 15_000;

function between(what: string, ms: number, [least, most]: readonly [number, number]): void {
  assert.ok(ms >= least && ms <= most, `${what}: ${Math.round(ms)} ms, wanted ${least} to ${most}`);
}

test('the preStop hook of hold makes Envoy close the connections of keep-alive clients', timeLimit, async (t) => {
  const { ports } = await startPod(t);
  const connection = async () => (await fetch(`http://127.0.0.1:${ports.inbound}/ms/0`)).headers.get('connection');
  const [, path] = /request POST '(.*)'/.exec(JSON.stringify(holdHook('', 30))) ?? [];
  assert.notEqual(await connection(), 'close');
  assert.equal(await statusOf(ports.admin, `/${path}`, 'POST'), 200);
  await until('connection: close', async () => (await connection()) === 'close');
});

const longDrain = { config: { terminationDrainDuration: '20s' } };
const protocols = ['http1', 'http2'] as const;

for (const protocol of protocols) {
  test(
    `drain duration, ${protocol}: no request is lost, and the agent exits after the duration`,
    timeLimit,
    async (t) => {
      const { agent, ports } = await startPod(t, { config: { terminationDrainDuration: '6s' } });
      const load = startLoad({ port: ports.inbound, perSecond, path: '/ms/50', protocol });
      await pause(1000);
      const termMs = terminate(agent);
      await pause(propagationMs);
      const { sent, lost } = await load.stop();
      const { code, atMs } = await agent.ended;
      assert.deepEqual(lost, []);
      assert.ok(sent > perSecond * 1.5, `${sent} sent`);
      assert.equal(code, 0);
      between('exit after SIGTERM', atMs - termMs, [5950, soonMs]);
    },
  );

  test(`exit on zero, ${protocol}: the agent waits for the longest request, and no longer`, timeLimit, async (t) => {
    const { agent, ports } = await startPod(t, {
      env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '1s' },
      config: { terminationDrainDuration: '1s' },
    });
    const load = startLoad({ port: ports.inbound, perSecond, path: '/ms/50', protocol });
    const slow = startLoad({ port: ports.inbound, perSecond: 5, path: '/ms/3000', protocol });
    await pause(1000);
    const termMs = terminate(agent);
    await pause(propagationMs);
    const [quick, long] = await Promise.all([load.stop(), slow.stop()]);
    const { code, atMs } = await agent.ended;
    assert.deepEqual([...quick.lost, ...long.lost], []);
    assert.equal(code, 0);
    between('the longest request after SIGTERM', long.lastMs - termMs, [2900, soonMs]);
    between('exit after the last answer', atMs - long.lastMs, [0, soonMs]);
  });

  test(
    `/drain, ${protocol}: all requests succeed until SIGTERM, and then the agent exits at once`,
    timeLimit,
    async (t) => {
      const { agent, ports } = await startPod(t, longDrain);
      const load = startLoad({ port: ports.inbound, perSecond, path: '/ms/50', protocol });
      await pause(500);
      assert.equal(await statusOf(ports.status, '/drain', 'POST'), 200);
      await pause(propagationMs * 2);
      assert.equal(await statusOf(ports.envoyStatus, '/healthz/ready'), 200);
      const { lost } = await load.stop();
      const termMs = terminate(agent);
      const { code, atMs } = await agent.ended;
      assert.deepEqual(lost, []);
      assert.equal(code, 0);
      between('exit after SIGTERM', atMs - termMs, [0, soonMs]);
    },
  );
}

test('a request that is longer than the drain duration is lost', timeLimit, async (t) => {
  const { agent, ports } = await startPod(t, { config: { terminationDrainDuration: '1s' } });
  const slow = getOnce(ports.inbound, '/ms/3000');
  await pause(300);
  terminate(agent);
  await assert.rejects(slow);
  assert.equal((await agent.ended).code, 0);
});

test('during the drain inbound HTTP/1.1 responses have the header `connection: close`', timeLimit, async (t) => {
  const { agent, ports } = await startPod(t, longDrain);
  terminate(agent);
  // The agent logs the drain before Envoy has begun it.
  await until('an inbound response that closes', async () => (await connectionHeader(ports.inbound)) === 'close');
  for (let i = 0; i < 10; i++) {
    assert.equal(await connectionHeader(ports.inbound), 'close');
    assert.notEqual(await connectionHeader(ports.outbound), 'close');
  }
  agent.process.kill('SIGTERM');
  await agent.ended;
});

/** The header `connection` of the response to a client with keep-alive. */
function connectionHeader(port: number): Promise<string | undefined> {
  return new Promise((resolve, reject) => {
    const headers = { connection: 'keep-alive' };
    get({ host: '127.0.0.1', port, path: '/', agent: false, headers }, (response) => {
      response.resume();
      resolve(response.headers.connection);
    }).on('error', reject);
  });
}

test('Envoy stops listening after drainDuration', timeLimit, async (t) => {
  const { agent, ports } = await startPod(t, { config: { drainDuration: '1s', terminationDrainDuration: '20s' } });
  const termMs = terminate(agent);
  await until('inbound is refused', async () =>
    getOnce(ports.inbound, '/').then(
      () => false,
      () => true,
    ),
  );
  between('refused after SIGTERM', performance.now() - termMs, [900, soonMs]);
  await getOnce(ports.outbound, '/');
  agent.process.kill('SIGTERM');
  assert.equal((await agent.ended).code, 0);
});

test('Envoy runs until the application has ended, so that the application can make requests', timeLimit, async (t) => {
  const pod = await startPod(t, waiting());
  const { agent, ports, app } = pod;
  const outbound = startLoad({ port: ports.outbound, perSecond: 50, path: '/', protocol: 'http1' });
  await pause(300);
  const termMs = terminate(agent);
  await pause(2500);
  const { lost } = await outbound.stop();
  await app.close();
  const goneMs = performance.now();
  const { code, atMs } = await agent.ended;
  assert.deepEqual(lost, []);
  assert.equal(code, 0);
  between('exit after SIGTERM', atMs - termMs, [3000, soonMs]);
  between('exit after the application', atMs - goneMs, [900, soonMs]);

  function waiting(): SceneOptions {
    const prepared: { env: Record<string, string> } = { env: {} };
    return {
      config: { terminationDrainDuration: '1s' },
      env: prepared.env,
      prepare: (scene) => {
        prepared.env['ISTIO_META_POD_PORTS'] = JSON.stringify([{ containerPort: scene.ports.app, protocol: 'TCP' }]);
      },
    };
  }
});

test('with --compat istio requests of an application that shuts down fail', timeLimit, async (t) => {
  const { agent, ports } = await startPod(t, {
    args: ['--compat', 'istio'],
    config: { terminationDrainDuration: '1s' },
  });
  const outbound = startLoad({ port: ports.outbound, perSecond: 50, path: '/', protocol: 'http1' });
  await pause(300);
  terminate(agent);
  assert.equal((await agent.ended).code, 0);
  await pause(500);
  const { lost } = await outbound.stop();
  assert.notDeepEqual(lost, []);
});

test(
  'a stream that never ends is cut at the deadline, with exit code 0, and the log has the number of cut connections',
  timeLimit,
  async (t) => {
    const { agent, ports } = await startPod(t, {
      env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '0s', FAIRWAY_DRAIN_DEADLINE: '2500ms' },
    });
    const stream = get({ host: '127.0.0.1', port: ports.inbound, path: '/stream', agent: false });
    stream.on('error', () => undefined).on('response', (response) => response.resume().on('error', () => undefined));
    await pause(300);
    const termMs = terminate(agent);
    const { code, atMs } = await agent.ended;
    assert.equal(code, 0);
    between('exit after SIGTERM', atMs - termMs, [2450, soonMs]);
    assert.deepEqual(cutBy(agent), [1]);
  },
);

/** The numbers of connections that were cut at the deadline; empty if the drain ended before. */
function cutBy(agent: Agent): readonly unknown[] {
  const cuts = agent.log().filter(({ msg }) => msg === 'stopping the proxy while connections are active');
  return cuts.map(({ connectionsCut }) => connectionsCut);
}

test('a WebSocket that the application closes during the drain is complete', timeLimit, async (t) => {
  const { agent, ports, app } = await startPod(t, {
    env: { EXIT_ON_ZERO_ACTIVE_CONNECTIONS: 'true', MINIMUM_DRAIN_DURATION: '0s' },
  });
  const socket = connect(ports.inbound, '127.0.0.1');
  socket.write('GET / HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n');
  let received = '';
  socket.on('data', (chunk: Buffer) => {
    received += String(chunk);
  });
  const end = new Promise<string>((resolve) => {
    socket.on('end', () => resolve('end'));
    socket.on('error', (error) => resolve(String(error)));
  });
  await until('the upgrade', () => app.upgraded.length === 1 && received.includes('101'));
  terminate(agent);
  await pause(2000);
  socket.write('still here\n');
  await until('the echo', () => received.endsWith('still here\n'));
  app.upgraded[0]?.end('bye\n');
  const closedMs = performance.now();
  assert.equal(await end, 'end');
  assert.ok(received.endsWith('bye\n'), received);
  socket.end();
  const { code, atMs } = await agent.ended;
  assert.equal(code, 0);
  between('exit after the close', atMs - closedMs, [0, soonMs]);
});

test('an idle connection delays exit on zero connections, but not exit on zero requests', timeLimit, async (t) => {
  for (const [unit, cut] of [
    ['connections', [1]],
    ['requests', []],
  ] as const) {
    const { agent, ports } = await startPod(t, {
      args: ['--exit-on-zero', unit],
      env: { MINIMUM_DRAIN_DURATION: '0s', FAIRWAY_DRAIN_DEADLINE: '6s' },
    });
    const idle = connect(ports.inbound, '127.0.0.1');
    idle.on('error', () => undefined);
    idle.write('GET / HTTP/1.1\r\nHost: a\r\n\r\n');
    await new Promise((resolve) => idle.once('data', resolve));
    terminate(agent);
    assert.equal((await agent.ended).code, 0);
    idle.destroy();
    assert.deepEqual(cutBy(agent), cut, `exit on zero ${unit}`);
  }
});

test('exit on zero requests waits for a response that only Envoy still has', timeLimit, async (t) => {
  const { agent, ports } = await startPod(t, {
    args: ['--exit-on-zero', 'requests'],
    env: { MINIMUM_DRAIN_DURATION: '0s', FAIRWAY_DRAIN_DEADLINE: '60s' },
    prepare: ({ folder, ports: own }) =>
      putListeners(folder, 'large', [
        { ...podListeners(folder, own).inbound, per_connection_buffer_limit_bytes: 2 * largeBytes },
      ]),
  });
  const [response] = (await once(get({ host: '127.0.0.1', port: ports.inbound, path: '/large' }), 'response')) as [
    IncomingMessage,
  ];
  terminate(agent);
  await pause(5000);
  assert.deepEqual([(await buffer(response)).length, (await agent.ended).code], [largeBytes, 0]);
});

test('a second SIGTERM ends the drain, and /quitquitquit stops Envoy at once', timeLimit, async (t) => {
  const first = await startPod(t, longDrain);
  terminate(first.agent);
  await until('the drain', hasLogged(first.agent, 'draining'));
  const againMs = terminate(first.agent);
  const hastened = await first.agent.ended;
  assert.equal(hastened.code, 0);
  between('exit after the second SIGTERM', hastened.atMs - againMs, [0, soonMs]);
  const second = await startPod(t, longDrain);
  const requestedMs = performance.now();
  assert.equal(await statusOf(second.ports.status, '/quitquitquit', 'POST'), 200);
  const quit = await second.agent.ended;
  assert.equal(quit.code, 0);
  between('exit after /quitquitquit', quit.atMs - requestedMs, [0, soonMs]);
});

test('Envoy writes its whole access log at a soft stop, and loses its end if it is killed', timeLimit, async (t) => {
  const lines: number[] = [];
  for (const args of [[], ['--without', 'soft-stop']]) {
    const { agent, ports, accessLog } = await startPod(t, { args, config: { fileFlushInterval: '20s' } });
    for (let i = 0; i < 20; i++) await getOnce(ports.inbound, `/${i}`);
    await statusOf(ports.status, '/quitquitquit', 'POST');
    assert.equal((await agent.ended).code, 0);
    lines.push(accessLog().length);
  }
  assert.equal(lines[0], 20);
  assert.ok((lines[1] ?? 20) < 20, `${lines[1]} lines`);
});
