import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:http2';
import { createConnection } from 'node:net';
import { test } from 'node:test';
import { connect as connectTls } from 'node:tls';
import { newAuthority } from '../xds/authority.ts';
import { startXdsServer } from '../xds/server.ts';

test("the tests' xDS server ends although a client is still in its TLS handshake", { timeout: 30_000 }, async (t) => {
  const authority = await newAuthority();
  const { port, end } = await startXdsServer({
    tls: { pair: await authority.issue({ type: 'dns', value: 'istiod.test' }) },
  });
  const [url, trust] = [`https://127.0.0.1:${port}`, { ca: authority.root, servername: 'istiod.test' }];
  const socket = createConnection(port, '127.0.0.1');
  t.after(() => socket.destroy());
  await once(socket, 'connect');
  // When a later connection has its answer, the server has accepted the first one.
  await once(
    connect(url, trust).on('error', () => {}),
    'remoteSettings',
  );
  const ended = end();
  const late = connect(url, { createConnection: () => connectTls({ ...trust, socket, ALPNProtocols: ['h2'] }) });
  await new Promise((resolve) => late.on('error', () => {}).on('close', resolve));
  assert.equal(await ended, undefined);
});

test("the tests' xDS server ends although a client keeps its connection open", { timeout: 30_000 }, async (t) => {
  const authority = await newAuthority();
  const { port, end } = await startXdsServer({
    tls: { pair: await authority.issue({ type: 'dns', value: 'istiod.test' }) },
  });
  const silent = createConnection(port, '127.0.0.1').on('error', () => {});
  t.after(() => silent.destroy());
  await once(silent, 'connect');
  const later = connect(`https://127.0.0.1:${port}`, { ca: authority.root, servername: 'istiod.test' });
  await once(
    later.on('error', () => {}),
    'remoteSettings',
  );
  assert.equal(await end(), undefined);
});
