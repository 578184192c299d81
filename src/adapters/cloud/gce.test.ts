import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { test } from 'node:test';
import { gceCloud } from './gce.ts';

test('a failed connection names the server', async () => {
  const cloud = gceCloud('p', { GCE_METADATA_HOST: '127.0.0.1:2' });
  await assert.rejects(cloud.list(), /127\.0\.0\.1:2: connect ECONNREFUSED/);
});

for (const [fault, name] of [
  ['the read times out', 'TransientError'],
  ['the write is refused', 'TransientError'],
  ['the answer to the write is lost', 'TimeoutError'],
] as const)
  test(`if ${fault}, setting tags fails with a ${name}`, async (t) => {
    const limit = new AbortController();
    const server = createServer(({ method }, response) => {
      if (fault === 'the read times out') limit.abort(new DOMException('late', 'TimeoutError'));
      else if (method === 'GET') response.end('{"metadata": {}}');
      else if (fault === 'the write is refused') response.writeHead(403).end();
      else response.destroy();
    }).listen(0, '127.0.0.1');
    t.after(() => server.close().closeAllConnections());
    await once(server, 'listening');
    const api = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
    const cloud = gceCloud('p', { CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: api, CLOUDSDK_AUTH_ACCESS_TOKEN: 't' });
    await assert.rejects(cloud.setTags('a/b', {}, limit.signal), { name });
  });
