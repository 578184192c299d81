import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { tagKeys } from '../../core/vm/updates/index.ts';
import type { Cloud } from '../../ports/cloud.ts';
import { gceCloud } from './gce.ts';

test('a failed connection names the server', async () => {
  const cloud = gceCloud('p', { GCE_METADATA_HOST: '127.0.0.1:2' });
  await assert.rejects(cloud.list(), /127\.0\.0\.1:2: connect ECONNREFUSED/);
});

async function cloudWith(t: TestContext, answer: (url: URL) => object): Promise<Cloud> {
  const server = createServer(({ url = '' }, response) => response.end(JSON.stringify(answer(new URL(url, api)))));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.after(() => server.close().closeAllConnections());
  const api = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  return gceCloud('p', { CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: api, CLOUDSDK_AUTH_ACCESS_TOKEN: 't' });
}

test('an operation that is still running is not asked for again at once', async (t) => {
  const end = new AbortController();
  let waits = 0;
  const cloud = await cloudWith(t, ({ pathname }) => {
    if (pathname.endsWith('/wait') && ++waits === 1) setTimeout(() => end.abort(), 100);
    return { name: 'op', status: 'RUNNING', metadata: { fingerprint: 'f' } };
  });
  await assert.rejects(cloud.setTags('zone/vm', {}, end.signal), { name: 'TimeoutError' });
  assert.equal(waits, 1);
});

test('instances with large metadata are listed in smaller pages', async (t) => {
  const items = [{ key: tagKeys.group }, { key: 'script', value: 'x'.repeat(500_000) }];
  const all = Array.from({ length: 40 }, (_, i) => ({ name: `vm-${i}`, zone: 'a', metadata: { items } }));
  const sizes: number[] = [];
  const cloud = await cloudWith(t, ({ searchParams }) => {
    const [first, size] = [Number(searchParams.get('pageToken')), Number(searchParams.get('maxResults'))];
    sizes.push(size);
    const next = first + size < all.length && { nextPageToken: String(first + size) };
    return { items: { a: { instances: all.slice(first, first + size) } }, ...next };
  });
  assert.deepEqual([(await cloud.list()).length, sizes], [40, [100, 25, 25]]);
});
