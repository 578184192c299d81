import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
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
