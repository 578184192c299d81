import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { KubeConfig } from '@kubernetes/client-node';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { connect, serverUrlOf } from './connect.ts';

interface Shape {
  readonly server?: string;
  readonly extra?: object;
  readonly current?: string;
}

function config({ server = 'https://api.example:6443', extra = {}, current = 'one' }: Shape): KubeConfig {
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromOptions({
    clusters: [{ name: 'c', server, skipTLSVerify: false, ...extra }],
    users: [{ name: 'u' }],
    contexts: ['one', 'two'].map((name) => ({ name, cluster: 'c', user: 'u' })),
    currentContext: current,
  });
  return kubeConfig;
}

const valid: readonly (readonly [what: string, shape: Shape, context: string | undefined, url: string])[] = [
  ['the current context', {}, undefined, 'https://api.example:6443/'],
  ['a server without a scheme', { server: 'api.example:6443' }, undefined, 'https://api.example:6443/'],
  ['an address without a scheme', { server: '[::1]:6443' }, undefined, 'https://[::1]:6443/'],
  ['a context by name, without a current context', { current: '' }, 'two', 'https://api.example:6443/'],
  [
    'no TLS, with insecure-skip-tls-verify',
    { server: 'http://127.0.0.1:8001', extra: { skipTLSVerify: true } },
    'one',
    'http://127.0.0.1:8001/',
  ],
];
for (const [what, shape, context, url] of valid) {
  test(`${what}: ${url}`, () => {
    assert.equal(serverUrlOf(config(shape), context).href, url);
  });
}

const invalid: readonly (readonly [
  what: string,
  shape: Shape,
  context: string | undefined,
  message: RegExp,
  hint: RegExp,
])[] = [
  ['an unknown context', {}, 'three', /no context three/, /one, two/],
  ['no current context', { current: '' }, undefined, /no current context/, /--context; its contexts are: one, two/],
  ['no TLS', { server: 'http://127.0.0.1:8001' }, undefined, /does not use TLS: http/, /insecure-skip-tls-verify/],
  ['no TLS, with a password', { server: 'http://me:secret@host' }, undefined, /TLS: http:\/\/host$/, /^/],
  ['an invalid URL', { server: 'nonsense' }, undefined, /not a valid URL: nonsense/, /^/],
];
for (const [what, shape, context, message, hint] of invalid) {
  test(`${what} is an error`, () => {
    assert.throws(
      () => serverUrlOf(config(shape), context),
      (error) => error instanceof UsageError && message.test(error.message) && hint.test(error.hint ?? ''),
    );
  });
}

test('requests that begin together start the login program once', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-login-'));
  const credential =
    '{"apiVersion": "client.authentication.k8s.io/v1", "kind": "ExecCredential", "status": {"token": "x"}}';
  const exec = {
    apiVersion: 'client.authentication.k8s.io/v1',
    command: 'sh',
    args: ['-c', `echo started >>${folder}/log; echo '${credential}'`],
  };
  const kubeconfig = join(folder, 'config');
  const file = {
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1' } }],
    users: [{ name: 'u', user: { exec } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  writeFileSync(kubeconfig, JSON.stringify(file));
  const connection = await connect({ kubeconfig, nowMs: () => 0, log: () => {} });
  const sent = await Promise.allSettled([1, 2, 3].map(() => connection.send({ method: 'GET', path: '/' })));
  connection.close();
  assert.deepEqual([sent.length, readFileSync(join(folder, 'log'), 'utf8')], [3, 'started\n']);
  rmSync(folder, { recursive: true });
});

test('requests and connections to pods go through HTTPS_PROXY', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-proxy-'));
  const asked: unknown[] = [];
  const proxy = createServer().on('connect', ({ url }, socket) => {
    asked.push(url);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  t.after(() => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const kubeconfig = join(folder, 'config');
  writeFileSync(kubeconfig, config({ server: 'https://0.0.0.0:1' }).exportConfig());
  const env = { HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const connection = await connect({ kubeconfig, env, nowMs: () => 0, log: () => {} });
  const badProxy = { kubeconfig, env: { HTTPS_PROXY: 'user:se/cret@proxy:1' }, nowMs: () => 0, log: () => {} };
  await assert.rejects(connect(badProxy), { message: /^HTTPS_PROXY .* is not the address of a proxy$/ });
  rmSync(folder, { recursive: true });
  await assert.rejects(connection.send({ method: 'GET', path: '/' }));
  await assert.rejects(connection.podHttp({ namespace: 'a', pod: 'b', port: 1, method: 'GET', path: '/' }));
  assert.deepEqual(asked, ['0.0.0.0:1', '0.0.0.0:1']);
});

test('a request ends in time if its proxy opens no tunnel', async (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-proxy-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const proxy = createServer();
  t.after(() => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const asked = once(proxy, 'connect');
  const kubeconfig = join(folder, 'config');
  writeFileSync(kubeconfig, config({ server: 'https://0.0.0.0:1' }).exportConfig());
  const env = { HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const connection = await connect({ kubeconfig, env, nowMs: () => 0, log: () => {} });
  const request = { method: 'GET', path: '/', timeoutMs: 500 } as const;
  await assert.rejects(connection.send(request), /no answer within 0.5 s/);
  const [, socket] = await asked;
  assert.equal(socket.readableEnded, false);
  socket.destroy();
});

test('the default configuration of the library is treated as a missing kubeconfig', () => {
  const kubeConfig = new KubeConfig();
  kubeConfig.loadFromClusterAndUser(
    { name: 'cluster', server: 'http://localhost:8080', skipTLSVerify: false },
    { name: 'user' },
  );
  assert.throws(() => serverUrlOf(kubeConfig, undefined), /no kubeconfig found/);
});

test('a context without its cluster counts as unreachable, so that the other contexts are still read', () => {
  assert.throws(
    () => serverUrlOf(config({ extra: { name: 'other' } }), 'two'),
    (error) => error instanceof TransientError && /delete-context two/.test(error.hint ?? ''),
  );
});
