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

test('an operation that is still running is not asked for again at once', async (t) => {
  const end = new AbortController();
  let waits = 0;
  const server = createServer(({ url = '' }, response) => {
    if (url.endsWith('/wait') && ++waits === 1) setTimeout(() => end.abort(), 100);
    response.end(JSON.stringify({ name: 'op', status: 'RUNNING', metadata: { fingerprint: 'f' } }));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const api = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  const cloud = gceCloud('p', { CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: api, CLOUDSDK_AUTH_ACCESS_TOKEN: 't' });
  await assert.rejects(cloud.setTags('zone/vm', {}, end.signal), { name: 'TimeoutError' });
  assert.equal(waits, 1);
});
