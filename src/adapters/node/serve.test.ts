import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { test } from 'node:test';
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

test('a connection closes if a second request arrives before the answer to the first', async () => {
  let requests = 0;
  const answer = () => {
    requests++;
    return new Promise<never>(() => {});
  };
  const server = await serve(0, answer);
  const socket = connect(server.port, '127.0.0.1').on('error', () => {});
  await once(socket, 'connect');
  socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n'.repeat(900));
  await once(socket, 'close');
  assert.equal(requests, 1);
  server.end();
});
