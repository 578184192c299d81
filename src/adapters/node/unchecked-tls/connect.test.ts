// Requests to OpenSSL with each version, cipher and curve, and to servers that do not follow the protocol.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type ServerOptions } from 'node:https';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { issue, newAuthority } from '../../../apps/admission/authority.ts';
import { openUnchecked } from '../tls-request.ts';

const lifetime = { nowMs: 0, lifetimeMs: 1000 };
const certificate = await issue(await newAuthority(lifetime), ['app'], lifetime);
const long = 'x'.repeat(100_000);

async function ask(t: TestContext, server: Server, timeoutMs = 20_000): Promise<string> {
  t.after(() => server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const result = await openUnchecked({ method: 'POST', host: '127.0.0.1', port, path: '/', body: long, timeoutMs });
  return result.kind === 'failed' ? result.problem : await text(result.body);
}

const withoutExtendedMasterSecret = 1;
const tls12 = { maxVersion: 'TLSv1.2' } as const;
const rows: readonly ServerOptions[] = [
  { ciphers: 'TLS_AES_128_GCM_SHA256' },
  { ciphers: 'TLS_AES_256_GCM_SHA384', ecdhCurve: 'P-384' },
  { requestCert: true, rejectUnauthorized: false },
  { ...tls12, ciphers: 'ECDHE+AES128' },
  { ...tls12, ciphers: 'ECDHE+AES256', ecdhCurve: 'P-384:P-256' },
  { ...tls12, requestCert: true, rejectUnauthorized: false },
  { ...tls12, secureOptions: withoutExtendedMasterSecret },
];
for (const options of rows)
  test(`a long request and its echo with ${JSON.stringify(options)}`, async (t) => {
    const server = createServer({ ...certificate, ...options }, (request, response) => request.pipe(response));
    assert.equal(await ask(t, server), long);
  });

test('a server that requires a client certificate', async (t) => {
  assert.match(await ask(t, createServer({ ...certificate, ...tls12, requestCert: true })), /TLS alert|closed/);
});

for (const [what, hex, problem] of [
  ['an end', '', /closed the connection/],
  ['an alert', '15030300020228', /alert 40/],
  ['a short hello', '160303000402000000', /bounds|range/],
  ['a hello of 16 MB', '160303000402ffffff', /too long/],
] as const)
  test(`${what} instead of a handshake`, async (t) => {
    const server = createTcpServer((socket) => socket.once('data', () => socket.end(Buffer.from(hex, 'hex'))));
    assert.match(await ask(t, server), problem);
  });

test('a server that does not answer', async (t) => {
  const server = createTcpServer((socket) => socket.resume());
  assert.equal(await ask(t, server, 50), 'no response within 50 ms');
});
