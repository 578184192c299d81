import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { PassThrough, type Writable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { KubeConfig, PortForward } from '@kubernetes/client-node';
import { TransientError } from '../../core/std/errors.ts';
import { podHttp } from './pod-http.ts';

const request = { namespace: 'shop', pod: 'web-1', port: 15000, method: 'GET', path: '/stats' } as const;

async function serve(t: TestContext, onConnection: (socket: Socket) => void): Promise<KubeConfig> {
  const server = createServer(onConnection).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const config = new KubeConfig();
  const { port } = server.address() as AddressInfo;
  config.loadFromClusterAndUser({ name: 'c', server: `http://127.0.0.1:${port}`, skipTLSVerify: true }, { name: 'u' });
  return config;
}

test('a request to a pod ends in time if the API server does not open the connection', async (t) => {
  const sockets: Socket[] = [];
  const config = await serve(t, (socket) => void sockets.push(socket));
  await assert.rejects(podHttp(config, 50)(request), (error) => {
    assert.ok(error instanceof TransientError && error.hasTimedOut);
    assert.match(error.message, /^shop\/web-1:15000\/stats: the API server did not open the connection in time$/);
    return true;
  });
  for (const socket of sockets) socket.destroy();
});

for (const [status, expected] of [
  [429, 4],
  [503, 4],
  [403, 1],
] as const)
  test(`port forwarding that gets HTTP ${status} is tried ${expected === 1 ? 'once' : 'four times'}`, async (t) => {
    let attempts = 0;
    const refuse = (socket: Socket): void => {
      attempts++;
      socket.resume().end(`HTTP/1.1 ${status} No\r\ncontent-length: 0\r\n\r\n`);
    };
    await assert.rejects(podHttp(await serve(t, refuse))(request), new RegExp(String(status)));
    assert.equal(attempts, expected);
  });

/** A pod that sends this answer in pieces. */
function answering(t: TestContext, answer: string) {
  const send = async (fromPod: Writable): Promise<void> => {
    for (let at = 0; at < answer.length; at += 30_000) fromPod.write(await setImmediate(answer.slice(at, at + 30_000)));
  };
  t.mock.method(PortForward.prototype, 'portForward', (...[, , , fromPod]: [string, string, number[], Writable]) => {
    void send(fromPod);
    return Promise.resolve({ addEventListener: () => {}, close: () => {} });
  });
  return podHttp(new KubeConfig());
}

const ok = (body: string): string => `HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\n\r\n${body}`;

for (const [what, answer, onLines, message] of [
  ['a long answer', ok('x\n'.repeat(2 ** 20)), undefined, /response is longer than 1048576 bytes/],
  ['a long line', ok('x'.repeat(2 ** 21)), () => {}, /line is longer than 1048576 characters/],
  ['a switch of the protocol', 'HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n', undefined, /switched/],
] as const)
  test(`a request fails if the pod sends ${what}`, { timeout: 20_000 }, async (t) => {
    await assert.rejects(answering(t, answer)({ ...request, onLines }), message);
  });

test('an answer of any length can be read in whole lines', async (t) => {
  const line = `${'x'.repeat(1023)}\n`;
  let lines = 0;
  const onLines = (text: string): void => {
    lines += text.length / line.length;
    assert.ok(Number.isInteger(lines));
  };
  const response = await answering(t, ok(`${line.repeat(20_000)}rest`))({ ...request, onLines });
  assert.deepEqual([lines, response], [20_000, { status: 200, body: 'rest' }]);
});

test('beforeSend runs on the open connection, and its error stops the request', async (t) => {
  const events: string[] = [];
  t.mock.method(
    PortForward.prototype,
    'portForward',
    (...[, , , , , toPod]: Parameters<PortForward['portForward']>) => {
      events.push('opened');
      toPod?.on('data', () => events.push('sent'));
      return Promise.resolve({ addEventListener: () => {}, close: () => events.push('closed') });
    },
  );
  const refusal = new Error('too late');
  const beforeSend = async (): Promise<void> => {
    events.push(await setImmediate('asked'));
    throw refusal;
  };
  await assert.rejects(podHttp(new KubeConfig())({ ...request, beforeSend }), (error) => error === refusal);
  assert.deepEqual(events, ['opened', 'asked', 'closed']);
});

for (const [idleMs, connections] of [
  [60_000, 1],
  [0, 2],
] as const)
  test(`a request ${connections === 1 ? 'keeps its connection after a short' : 'gets a new connection after a long'} beforeSend`, async (t) => {
    const opened = t.mock.method(
      PortForward.prototype,
      'portForward',
      (...args: Parameters<PortForward['portForward']>) => {
        args[5]?.once('data', () => args[3].write(ok('done')));
        return Promise.resolve({ addEventListener: () => {}, close: () => {} });
      },
    );
    const beforeSend = t.mock.fn(() => setImmediate());
    const { body } = await podHttp(new KubeConfig(), 60_000, idleMs)({ ...request, beforeSend });
    assert.deepEqual([body, opened.mock.callCount(), beforeSend.mock.callCount()], ['done', connections, 1]);
  });

for (const isRejected of [false, true])
  test(`a pod's data is discarded ${isRejected ? 'after beforeSend has failed' : 'during beforeSend'}`, async (t) => {
    let fromPod: Writable = new PassThrough();
    t.mock.method(PortForward.prototype, 'portForward', (...args: Parameters<PortForward['portForward']>) => {
      fromPod = args[3];
      args[5]?.once('data', () => fromPod.write(ok('done')));
      return Promise.resolve({ addEventListener: () => {}, close: () => {} });
    });
    const flood = async (): Promise<void> => {
      for (let i = 0; i < 10; i++) await setImmediate(fromPod.write(Buffer.alloc(2 ** 20)));
      assert.equal(fromPod.writableLength, 0);
    };
    const beforeSend = isRejected ? () => Promise.reject(new Error('too late')) : flood;
    const response = podHttp(new KubeConfig())({ ...request, beforeSend });
    if (isRejected) await assert.rejects(response).then(flood);
    else assert.equal((await response).body, 'done');
  });
