import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type LookupFunction } from 'node:net';
import { test } from 'node:test';
import { httpsAgent } from './https-agent.ts';

const lookup: LookupFunction = (_name, _options, done) => done(new Error('no proxy'), []);

for (const [what, env, expected] of [
  ['HTTPS_PROXY', {}, /403 No/],
  ['an invalid HTTP_PROXY', { HTTP_PROXY: 'http://u:a#b@proxy' }, /403 No/],
  ['NO_PROXY with the domain above the server', { NO_PROXY: 'invalid' }, /no proxy/],
  ['NO_PROXY with another port', { NO_PROXY: 'fleet.invalid:8443' }, /403 No/],
  ['a SOCKS proxy', { HTTPS_PROXY: 'socks5://proxy.invalid' }, /no proxy/],
] as const)
  test(`with ${what}, a request fails with ${expected.source}, and shows no password`, async (t) => {
    const proxy = createServer().on('connect', (_, client) => client.end('HTTP/1.1 403 No\r\n\r\n'));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    t.after(() => proxy.close());
    const agent = httpsAgent({ HTTPS_PROXY: `me:secret@127.0.0.1:${(proxy.address() as AddressInfo).port}`, ...env });
    const [{ message }] = (await once(get('https://fleet.invalid', { agent, lookup }), 'error')) as [Error];
    assert.match(message, expected);
    assert.doesNotMatch(message, /secret/);
  });

for (const [what, answer, expected] of [
  ['refuses the tunnel', 'HTTP/1.1 503 No\r\n\r\n', /503 No/],
  ['does not answer', '', /no tunnel within/],
  ['forwards nothing', 'HTTP/1.1 200 OK\r\n\r\n', /no tunnel within/],
] as const)
  test(`the connection to a proxy that ${what} is closed`, { timeout: 60_000 }, async () => {
    const proxy = createTcpServer((socket) => socket.on('error', () => {}).once('data', () => socket.write(answer)));
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const env = { HTTPS_PROXY: `127.0.0.1:${(proxy.address() as AddressInfo).port}` };
    const agent = httpsAgent(env, { tunnelMs: answer.includes('503') ? 60_000 : 200 });
    const [{ message }] = (await once(get('https://fleet.invalid', { agent }), 'error')) as [Error];
    assert.match(message, expected);
    await once(proxy.close(), 'close');
  });
