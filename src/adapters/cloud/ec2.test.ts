import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { ec2Cloud } from './ec2.ts';

test('a list whose answer stops after its headers fails', { timeout: 30_000 }, async (t) => {
  const server = createServer((_, response) => void response.write('<DescribeInstancesResponse>')).listen(
    0,
    '127.0.0.1',
  );
  await once(server, 'listening');
  t.after(() => server.close().closeAllConnections());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  t.mock.property(process, 'env', { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: 'x', AWS_SECRET_ACCESS_KEY: 'x' });
  await assert.rejects(ec2Cloud('eu-west-1', { listMs: 1000 }).list(), /abort/i);
});

test('requests go through the proxy in HTTPS_PROXY', async (t) => {
  const asked = new Set<string | undefined>();
  const proxy = createServer().on('connect', ({ url }, client) => {
    asked.add(url);
    client.end('HTTP/1.1 403 No\r\n\r\n');
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  t.after(() => proxy.close());
  const url = 'https://ec2.invalid';
  t.mock.property(process, 'env', { AWS_ENDPOINT_URL: url, AWS_ACCESS_KEY_ID: 'x', AWS_SECRET_ACCESS_KEY: 'x' });
  const env = { HTTPS_PROXY: `127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  await assert.rejects(ec2Cloud('eu-west-1', { env }).list(), /403 No/);
  assert.deepEqual([...asked], ['ec2.invalid:443']);
});
