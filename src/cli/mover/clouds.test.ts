import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { openClouds } from './clouds.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-clouds-'));
after(() => rmSync(cwd, { recursive: true }));
for (const id of ['any', 'eu-1', 'test']) {
  mkdirSync(join(cwd, id));
  writeFileSync(join(cwd, id, 'mesh-group'), 'shop/web\n');
  if (id !== 'any') writeFileSync(join(cwd, id, 'mesh-cluster'), `${id}\n`);
}

test('a mover does not list the machines of other clusters', async () => {
  const cloud = await openClouds(['folder:.'], { cwd, env: {} }, 'eu-1');
  assert.deepEqual((await cloud.list()).map(({ id }) => id).toSorted(), ['any', 'eu-1']);
});

test('a mover without the name of its cluster opens no cloud', () =>
  assert.rejects(openClouds(['folder:.'], { cwd, env: {} }), /--machines needs --cluster/));

for (const [fault, name] of [
  ['the read times out', 'TransientError'],
  ['the write is refused', 'TransientError'],
  ['the answer to the write is lost', 'TimeoutError'],
] as const)
  test(`if ${fault}, setting tags on Compute Engine fails with a ${name}`, async (t) => {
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
    const env = { CLOUDSDK_API_ENDPOINT_OVERRIDES_COMPUTE: api, CLOUDSDK_AUTH_ACCESS_TOKEN: 't' };
    const cloud = await openClouds(['gce:p'], { env, cwd: '/' }, 'eu');
    await assert.rejects(cloud.setTags('a/b', {}, limit.signal), { name });
  });
