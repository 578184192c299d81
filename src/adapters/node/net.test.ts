import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect } from 'node:net';
import { test } from 'node:test';
import { nodeNet } from './net.ts';

test('a request fails if the server switches to another protocol', async (t) => {
  const server = createServer((_request, response) =>
    response.writeHead(101, { connection: 'upgrade', upgrade: 'other' }).end(),
  );
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const result = await nodeNet.fetch({ method: 'GET', host: '127.0.0.1', port, path: '/', timeoutMs: undefined });
  assert.deepEqual(result, { kind: 'failed', problem: 'the server switched to another protocol' });
});

test('a failure at both addresses of localhost has a reason', async () => {
  const result = await nodeNet.fetch({ method: 'GET', host: 'localhost', port: 1, path: '/', timeoutMs: 5000 });
  assert.deepEqual(result, { kind: 'failed', problem: 'connect ECONNREFUSED 127.0.0.1:1' });
});

test("the names of headers are written as Go's client writes them", async (t) => {
  const server = createServer((request, response) => response.end(request.rawHeaders.slice(0, 4).join(' ')));
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const headers = { host: 'app', 'x-probe': 'yes' };
  const result = await nodeNet.fetch({ method: 'GET', host: '127.0.0.1', port, path: '/', timeoutMs: 5000, headers });
  assert.equal('body' in result && Buffer.from(result.body).toString(), 'Host app X-Probe yes');
});

test('a relay reports why it cannot connect', async (t) => {
  const path = `\0${randomUUID()}`;
  const { promise, resolve } = Promise.withResolvers<string>();
  t.after(await nodeNet.relay({ path }, { host: 'localhost', port: 1 }, resolve));
  const socket = connect({ path }).on('error', () => undefined);
  t.after(() => socket.destroy());
  assert.match(await promise, /ECONNREFUSED/);
});
