// Tests the programs of the pods without a cluster: an application that closes properly loses no call, and the client counts lost calls.
// Without the second, results of 0 lost calls would prove nothing.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { constants, createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, connect } from 'node:net';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { until } from '../cluster/kube.ts';
import { freePorts } from '../envoy/scene.ts';
import { type Caller, callerOf, type Kind } from './pods/callers.ts';

interface App {
  readonly port: number;
  readonly term: () => void;
  readonly ended: Promise<unknown>;
}

async function startApp(t: TestContext, env: Readonly<Record<string, string>>): Promise<App> {
  const [port = 0] = await freePorts(1);
  const args = [join(import.meta.dirname, 'pods', 'app.ts')];
  const child = spawn(process.execPath, args, { env: { ...env, PORT: String(port) }, stdio: 'inherit' });
  const ended = once(child, 'exit');
  t.after(async () => {
    child.kill('SIGKILL');
    await ended;
  });
  await until('the application listens', () => accepts(port));
  return { port, term: () => child.kill('SIGTERM'), ended };
}

function accepts(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1');
    socket.on('connect', () => resolve(true)).on('error', () => resolve(false));
    socket.on('connect', () => socket.destroy());
  });
}

function newCaller(t: TestContext, kind: Kind, url: string): Caller {
  const caller = callerOf(kind, url);
  t.after(caller.close);
  return caller;
}

const neverEnding = { DELAY_MS: '120000' };
const kinds = [
  ['HTTP/1.1', 'http1', '/', { ...neverEnding }],
  ['a stream', 'http1', '/stream', { ...neverEnding }],
  ['a new connection', 'new-connections', '/', { ...neverEnding }],
  ['HTTP/2', 'http2', '/', { ...neverEnding, PROTOCOL: 'http2' }],
  ['gRPC', 'grpc', '/stream', { ...neverEnding, PROTOCOL: 'http2' }],
  ['a WebSocket', 'websocket', '/', { GOODBYE_MS: '300' }],
] as const;

for (const [name, kind, path, env] of kinds) {
  const scheme = kind === 'websocket' ? 'ws' : 'http';
  /** Waits until the application has received the calls. */
  const received = async (t: TestContext, { port }: App, calls: number): Promise<void> => {
    const isHttp2 = kind === 'http2' || kind === 'grpc';
    const other = newCaller(t, isHttp2 ? 'http2' : 'http1', `http://127.0.0.1:${port}/ready`);
    const running = async (): Promise<number> => (JSON.parse(await other.call()) as { running: number }).running;
    const besides = isHttp2 ? 2 * 4 + 1 : 1; // the sessions of both callers, and this request
    await until('the application has received the calls', async () => (await running()) === calls + besides);
  };

  test(`${name}: calls that run at SIGTERM are finished, and a call after the application's end is lost`, async (t) => {
    const app = await startApp(t, { ...env, ON_TERM: 'close', LONG_POLL: 'true' });
    const caller = newCaller(t, kind, `${scheme}://127.0.0.1:${app.port}${path}`);
    const calls = Promise.all([caller.call(), caller.call(), caller.call()]);
    await received(t, app, 3);
    app.term();
    await calls;
    await app.ended;
    await assert.rejects(caller.call());
  });

  test(`${name}: calls that the application cuts off are counted`, async (t) => {
    const app = await startApp(t, { ...env, ON_TERM: 'exit' });
    const caller = newCaller(t, kind, `${scheme}://127.0.0.1:${app.port}${path}`);
    const calls = Promise.allSettled([caller.call(), caller.call()]);
    await received(t, app, 2);
    app.term();
    const ends = (await calls).map(({ status }) => status);
    assert.deepEqual(ends, ['rejected', 'rejected']);
  });
}

for (const [refusals, expected] of [
  [1, '{}'],
  [5, 'Error: all sessions refused the request'],
] as const)
  test(`HTTP/2: the result of a call after ${refusals} refused streams is "${expected}"`, async (t) => {
    let streams = 0;
    const server = createHttp2Server().on('stream', (stream: ServerHttp2Stream) => {
      if (streams++ < refusals) return stream.on('error', () => undefined).close(constants.NGHTTP2_REFUSED_STREAM);
      stream.respond({ ':status': 200 });
      stream.end('{}');
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.after(() => server.close());
    const caller = newCaller(t, 'http2', `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    assert.equal(await caller.call().catch(String), expected);
  });

test('an application with call-out reports its failed calls and serves meanwhile', async (t) => {
  const reports: string[] = [];
  let calls = 0;
  const other = createServer(({ url = '' }, response) => {
    if (url.startsWith('/report')) reports.push(decodeURIComponent(url));
    else calls++;
    response.writeHead(calls % 10 === 9 ? 503 : 200).end();
  });
  other.listen(0, '127.0.0.1');
  await once(other, 'listening');
  t.after(() => other.close());
  const base = `http://127.0.0.1:${(other.address() as AddressInfo).port}`;
  const env = { ON_TERM: 'call-out', CALLS: '20', CALL_URL: base, REPORT_URL: `${base}/report` };
  const app = await startApp(t, env);
  const caller = newCaller(t, 'http1', `http://127.0.0.1:${app.port}/`);
  app.term();
  await until('the application makes calls', () => calls > 0);
  await caller.call();
  await app.ended;
  const report = JSON.parse(reports[0]?.split('of=')[1] ?? '') as { calls: number; failed: string[] };
  assert.deepEqual([calls, report.calls, report.failed.length], [20, 20, 2]);
});
