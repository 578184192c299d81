import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { text as textOf } from 'node:stream/consumers';
import { test } from 'node:test';
import { setTimeout as wait } from 'node:timers/promises';
import { serve } from './serve.ts';

test('idle connections do not block other clients', async () => {
  const server = await serve(0, () => Promise.resolve({ status: 200, body: 'ready' }), { mostConnections: 2 });
  const open = async (): Promise<Socket> => {
    const socket = connect(server.port, '127.0.0.1').on('error', () => {});
    await once(socket, 'connect');
    return socket;
  };
  const idle = await open();
  const closed = once(idle, 'close');
  const others = [await open(), await open()];
  await closed;
  for (const socket of others) {
    socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n');
    assert.match(String(await once(socket, 'data')), /ready/);
  }
  server.end();
});

test('a busy server keeps more connections waiting than Envoy opens', async (t) => {
  const server = await serve(0, () => Promise.resolve({ status: 200, body: 'ready' }));
  t.after(server.end);
  const client = `let left = 1100; for (let i = left; i > 0; i--) net.connect(${server.port}, '127.0.0.1', () => --left || process.exit())`;
  // This process accepts nothing until the client has ended.
  assert.equal(spawnSync(process.execPath, ['-e', client], { timeout: 20_000 }).status, 0);
});

test('a streamed answer that its client does not read ends only with the connection', async (t) => {
  const [read, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const events: string[] = [];
  async function* body(): AsyncIterable<Uint8Array> {
    read.resolve();
    yield await Promise.resolve(new Uint8Array(64 * 2 ** 20));
  }
  const server = await serve(0, () => Promise.resolve({ status: 200, body: body(), afterwards: ended.resolve }));
  t.after(server.end);
  const socket = connect(server.port, '127.0.0.1').pause();
  socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n');
  const reported = ended.promise.then(() => events.push('ended'));
  await Promise.all([read.promise, once(socket, 'readable')]);
  events.push('closed');
  socket.destroy();
  await reported;
  assert.deepEqual(events, ['closed', 'ended']);
});

const get = 'GET / HTTP/1.1\r\nhost: x\r\n';
for (const [what, text, answers] of [
  ['several requests', `${get}\r\n`.repeat(100), 1],
  ['a small body', `${get}content-length: 2\r\n\r\n{}`, 1],
  ['chunks without an end', `${get}transfer-encoding: chunked\r\n\r\n${'1\r\nx\r\n'.repeat(1000)}`, 1],
  ['many empty lines', '\r\n'.repeat(10_000), 0],
] as const)
  test(`a connection with ${what} closes after ${answers} answers`, async () => {
    const server = await serve(0, () => Promise.resolve({ status: 200, body: 'ready' }));
    const socket = connect(server.port, '127.0.0.1').on('error', () => {});
    let received = '';
    socket.on('data', (piece) => (received += String(piece))).write(text);
    await new Promise((closed) => socket.on('close', closed));
    assert.equal(received.split('ready').length - 1, answers);
    server.end();
  });

test('a client that ends its side after the request gets a late answer', async () => {
  const server = await serve(0, () => wait(20, { status: 200, body: 'ready' }));
  const socket = connect(server.port, '127.0.0.1').end('GET / HTTP/1.0\n\n');
  assert.match((await socket.toArray()).join(''), /ready$/);
  server.end();
});

test('an answer may take an hour, but the headers of a request may not', async (t) => {
  const asked = Promise.withResolvers<void>();
  const answer = Promise.withResolvers<{ status: number; body: string }>();
  const server = await serve(0, () => {
    asked.resolve();
    return answer.promise;
  });
  t.after(server.end);
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const silent = connect(server.port, '127.0.0.1').resume();
  await once(silent, 'connect');
  const hook = connect(server.port, '127.0.0.1');
  hook.write(`${get}\r\n`);
  await asked.promise;
  t.mock.timers.tick(3_600_000);
  await once(silent, 'close');
  answer.resolve({ status: 200, body: 'drained' });
  assert.match(await textOf(hook), /drained/);
});

for (const coding of ['identity', 'gzip'])
  test(`the body of an answer in ${coding} is closed if its client has left`, { timeout: 60_000 }, async (t) => {
    const closed = Promise.withResolvers<void>();
    const iterator: AsyncIterator<Uint8Array> = {
      next: () => new Promise(() => {}),
      return: () => Promise.resolve({ done: true, value: closed.resolve() }),
    };
    const server = await serve(0, async ({ path }) => {
      if (path === '/later') return { status: 200, body: '' };
      socket.resetAndDestroy();
      // The server has seen the reset when it answers a later request.
      await fetch(`http://127.0.0.1:${server.port}/later`);
      return { status: 200, body: { [Symbol.asyncIterator]: () => iterator } };
    });
    t.after(server.end);
    const socket: Socket = connect(server.port, '127.0.0.1');
    socket.write(`GET / HTTP/1.1\r\nhost: x\r\naccept-encoding: ${coding}\r\n\r\n`);
    await closed.promise;
  });
