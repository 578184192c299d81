import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { test } from 'node:test';
import { download } from './download.ts';

for (const [what, answer] of [
  ['opens no tunnel', ''],
  ['forwards nothing', 'HTTP/1.1 200 OK\r\n\r\n'],
] as const)
  test(`a download ends in time, and closes its connection, if its proxy ${what}`, async () => {
    const proxy = createServer((socket) => socket.on('error', () => {}).once('data', () => socket.write(answer)));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const env = { HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    await assert.rejects(
      download(new URL('https://fleet.test/bundle.json'), { env }, 1000),
      /no complete answer within 1 s/,
    );
    await once(proxy.close(), 'close');
  });
