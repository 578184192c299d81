import assert from 'node:assert/strict';
import { once } from 'node:events';
import type { RequestListener } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { connect, type TLSSocket } from 'node:tls';
import { newAuthority } from './authority.ts';
import { limitInput } from './limit-input.ts';

const certificate = await newAuthority({ nowMs: Date.now(), lifetimeMs: 3_600_000 });
const get = 'GET / HTTP/1.1\r\nhost: x\r\n\r\n';

async function clientOf(t: TestContext, answer: RequestListener): Promise<TLSSocket> {
  const server = createServer(certificate, answer);
  limitInput(server, assert.fail);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;
  return connect({ host: '127.0.0.1', port, rejectUnauthorized: false }).on('error', () => {});
}

test('the parser stops soon after its connection is closed', async (t) => {
  let requests = 0;
  const client = await clientOf(t, ({ socket }) => {
    requests++;
    socket.destroy();
  });
  client.resume().write(get.repeat(2000));
  await new Promise((closed) => client.on('close', closed));
  assert.ok(requests < 20, String(requests));
});

test('a request that arrives while a long answer is being written is answered too', async (t) => {
  const body = Buffer.alloc(20e6);
  const client = await clientOf(t, (_, response) => void response.end(body));
  const post = `POST / HTTP/1.1\r\nhost: x\r\nconnection: close\r\ncontent-length: 40000\r\n\r\n${'a'.repeat(40_000)}`;
  client.write(get + post);
  let received = 0;
  client.on('data', ({ length }: Buffer) => (received += length));
  await new Promise((closed) => client.on('close', closed));
  assert.ok(received > 2 * body.length, String(received));
});
