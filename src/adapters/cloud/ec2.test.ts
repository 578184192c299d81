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

test('requests go through the proxy of the environment', async (t) => {
  const urls: (string | undefined)[] = [];
  const proxy = createServer(({ url }, response) => {
    urls.push(url);
    response.end('<DescribeInstancesResponse/>');
  }).listen(0, '127.0.0.1');
  await once(proxy, 'listening');
  t.after(() => proxy.close().closeAllConnections());
  const keys = { AWS_ACCESS_KEY_ID: 'x', AWS_SECRET_ACCESS_KEY: 'x' };
  t.mock.property(process, 'env', { AWS_ENDPOINT_URL: 'http://127.0.0.1:9', ...keys });
  const env = { HTTP_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  assert.deepEqual(await ec2Cloud('eu-west-1', { env }).list(), []);
  assert.deepEqual(urls, ['http://127.0.0.1:9/']);
});
