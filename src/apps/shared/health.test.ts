import assert from 'node:assert/strict';
import { connect } from 'node:net';
import { after, test } from 'node:test';
import { serveHealth } from './health.ts';

const metrics = { scrape: () => Promise.resolve({ type: 'text/x', text: 'a{b="ü"} 1\n' }) };
const server = await serveHealth({ host: '127.0.0.1', port: 0 }, metrics, () => false);
after(server.stop);

for (const [method, path, status, text] of [
  ['GET', '/healthz?verbose', 200, 'ok\n'],
  ['HEAD', '/healthz', 200, ''],
  ['GET', '/readyz', 503, 'not ready\n'],
  ['GET', '/metrics', 200, 'a{b="ü"} 1\n'],
  ['GET', '/', 404, ''],
] as const)
  test(`${method} ${path}: ${status}`, async () => {
    const response = await fetch(`http://127.0.0.1:${server.port}${path}`, { method });
    assert.deepEqual([response.status, await response.text()], [status, text]);
  });

for (const [what, start, piece] of [
  ['a body of tiny chunks', 'GET /healthz HTTP/1.1\r\nhost: x\r\ntransfer-encoding: chunked\r\n\r\n', '1\r\nx\r\n'],
  ['empty lines', '', '\r\n'],
  ['an endless header', 'GET /healthz HTTP/1.1\r\nhost: ', 'x'],
] as const)
  test(`the server stops reading ${what}`, async () => {
    const client = connect(server.port, '127.0.0.1').on('error', () => {});
    const [pieces, most] = [Buffer.from(piece.repeat(20_000)), 30e6];
    client.write(start);
    let sent = 0;
    for (; sent < most && !client.destroyed; sent += pieces.length)
      await new Promise((written) => client.write(pieces, written));
    client.destroy();
    assert.ok(sent < most);
  });
