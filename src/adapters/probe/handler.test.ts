import assert from 'node:assert/strict';
import { createServer, type RequestListener } from 'node:http';
import { createServer as createHttp2Server, type IncomingHttpHeaders, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, type Server } from 'node:net';
import { test } from 'node:test';
import type { HookHandler, Probe } from '../../core/pod/lifecycle/index.ts';
import { probeOnce, runHook, type Target } from './handler.ts';

const target: Target = {
  container: { name: 'a', ports: [{ name: 'http', containerPort: 1 }] },
  podIP: '127.0.0.1',
  exec: (command, signal) => {
    const [word = ''] = command;
    if (word !== 'hang') return Promise.resolve({ exitCode: Number(word), output: `output ${word}` });
    const { promise, resolve } = Promise.withResolvers<{ exitCode: number; output: string }>();
    signal.addEventListener('abort', () => resolve({ exitCode: 137, output: '' }));
    return promise;
  },
};

async function listening(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as AddressInfo).port;
}

/** Long enough for a slow machine. Only a test that fails waits so long. */
const timeoutMs = 60_000;

async function overHttp(listener: RequestListener, probe: object = {}, limitMs = timeoutMs) {
  const server = createServer(listener);
  const port = await listening(server);
  const verdict = await probeOnce({ httpGet: { port, ...probe } }, target, limitMs);
  server.close();
  server.closeAllConnections();
  return { ...verdict, message: verdict.message.replaceAll(String(port), 'PORT') };
}

const answers: readonly (readonly [what: string, listener: RequestListener, result: string, message: string])[] = [
  ['200', (_, response) => response.end('ok'), 'success', ''],
  ['399', (_, response) => response.writeHead(399).end(), 'success', ''],
  ['500', (_, response) => response.writeHead(500).end(), 'failure', 'HTTP probe failed with statuscode: 500'],
  [
    'a redirect to the same host is followed',
    (request, response) =>
      request.url === '/there' ? response.writeHead(404).end() : response.writeHead(302, { location: '/there' }).end(),
    'failure',
    'HTTP probe failed with statuscode: 404',
  ],
  [
    'a redirect to another host is a warning',
    (_, response) => response.writeHead(302, { location: 'http://other.test/' }).end(),
    'warning',
    'Probe terminated redirects, Response body: http://other.test/',
  ],
  [
    'an endless redirect',
    (_, response) => response.writeHead(302, { location: '/' }).end(),
    'failure',
    'Get "http://127.0.0.1:PORT/": stopped after 10 redirects',
  ],
];

for (const [what, listener, result, message] of answers) {
  test(`httpGet: ${what}`, async () => assert.deepEqual(await overHttp(listener), { result, message }));
}

test('httpGet: a time-out is a failure', async () => {
  const message =
    'Get "http://127.0.0.1:PORT/": context deadline exceeded (Client.Timeout exceeded while awaiting headers)';
  assert.deepEqual(await overHttp(() => undefined, {}, 300), { result: 'failure', message });
});

test('httpGet sends the headers of the kubelet and of the probe', async () => {
  let seen: Record<string, unknown> = {};
  await overHttp(
    (request, response) => {
      seen = { ...request.headers, url: request.url };
      response.end();
    },
    { path: '/healthz?x=1', httpHeaders: [{ name: 'Host', value: 'app.test' }] },
  );
  assert.deepEqual(
    [seen['user-agent'], seen['accept'], seen['host'], seen['url']],
    ['kube-probe/1.37', '*/*', 'app.test', '/healthz?x=1'],
  );
});

test('a closed port is a failure with the error message of Go', async () => {
  const server = createTcpServer();
  const port = await listening(server);
  await new Promise((resolve) => server.close(resolve));
  const refused = `dial tcp 127.0.0.1:${port}: connect: connection refused`;
  assert.deepEqual(await probeOnce({ tcpSocket: { port } }, target, timeoutMs), {
    result: 'failure',
    message: refused,
  });
  const get = await probeOnce({ httpGet: { port } }, target, timeoutMs);
  assert.deepEqual(get, { result: 'failure', message: `Get "http://127.0.0.1:${port}/": ${refused}` });
  const grpc = await probeOnce({ grpc: { port } }, target, timeoutMs);
  assert.equal(grpc.result, 'failure');
});

test('tcpSocket succeeds when the connection opens', async () => {
  const server = createTcpServer((socket) => socket.end());
  const port = await listening(server);
  assert.equal((await probeOnce({ tcpSocket: { port: String(port) } }, target, timeoutMs)).result, 'success');
  server.close();
});

const health: readonly (readonly [status: number, result: string])[] = [
  [1, 'success'],
  [2, 'failure'],
];
for (const [status, result] of health) {
  test(`grpc: status ${status} of a service is ${result}`, async () => {
    let received = '';
    const server = createHttp2Server();
    server.on('stream', (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => {
      const chunks: Buffer[] = [];
      stream.on('data', (chunk: Buffer) => chunks.push(chunk));
      stream.on('end', () => {
        received = `${headers[':path']} ${Buffer.concat(chunks).subarray(7).toString()}`;
        stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
        stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0' }));
        stream.end(Buffer.from([0, 0, 0, 0, 2, 0x08, status]));
      });
    });
    const port = await listening(server);
    const verdict = await probeOnce({ grpc: { port, service: 'my.Service' } }, target, timeoutMs);
    assert.deepEqual([verdict.result, received], [result, '/grpc.health.v1.Health/Check my.Service']);
    server.close();
  });
}

const execs: readonly (readonly [probe: Probe, result: string, message: string])[] = [
  [{ exec: { command: ['0'] } }, 'success', 'output 0'],
  [{ exec: { command: ['3'] } }, 'failure', 'output 3'],
  [{ exec: { command: ['hang'] } }, 'failure', 'command "hang" timed out after 0.05s'],
  [{ httpGet: { port: 'unknown' } }, 'unknown', "couldn't find port: unknown"],
];
for (const [probe, result, message] of execs) {
  test(`${JSON.stringify(probe)} is ${result}`, async () =>
    assert.deepEqual(await probeOnce(probe, target, 50), { result, message }));
}

test('a hook succeeds with any response, and fails without one', async () => {
  const server = createServer((_, response) => response.writeHead(500).end());
  const port = await listening(server);
  const neverAborted = new AbortController().signal;
  await runHook({ httpGet: { port } }, target, neverAborted);
  // HTTPS to a server without TLS is retried with HTTP, as the kubelet does.
  await runHook({ httpGet: { port, scheme: 'HTTPS' } }, target, neverAborted);
  server.close();
  await assert.rejects(runHook({ httpGet: { port } }, target, neverAborted));
});

const hooks: readonly (readonly [handler: HookHandler, error: RegExp | undefined])[] = [
  [{ exec: { command: ['0'] } }, undefined],
  [{ exec: { command: ['1'] } }, /command '1' exited with 1: output 1/],
  [{ sleep: { seconds: 0 } }, undefined],
  [{ tcpSocket: { port: 1 } }, /invalid handler/],
];
for (const [handler, error] of hooks) {
  test(`hook ${JSON.stringify(handler)}`, async () => {
    const done = runHook(handler, target, new AbortController().signal);
    if (error === undefined) await done;
    else await assert.rejects(done, error);
  });
}

test('cancelling a hook ends its sleep', async () => {
  const abort = new AbortController();
  const done = runHook({ sleep: { seconds: 600 } }, target, abort.signal);
  abort.abort();
  await assert.rejects(done, /cancelled/);
});

test('a response whose lines end without CR is a success', async () => {
  const verdict = await overHttp(({ socket }) => socket.end('HTTP/1.1 200 OK\n\nok\n'));
  assert.deepEqual(verdict, { result: 'success', message: '' });
});
