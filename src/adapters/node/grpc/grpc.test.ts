// Tests client and server with each other over real sockets. test/envoy also tests them with a real Envoy, and runs this file with Bun.
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { createServer } from 'node:http2';
import { type AddressInfo, createServer as createTcp } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import type { GrpcHandler, GrpcTarget } from '../../../ports/grpc.ts';
import { nodeGrpc } from './index.ts';

const folder = mkdtempSync(join(tmpdir(), 'grpc-'));
after(() => rmSync(folder, { recursive: true }));

const timeLimit = { timeout: 60_000 };
let count = 0;
const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (message: Uint8Array): string => new TextDecoder().decode(message);

async function collect<T>(source: AsyncIterable<T>): Promise<readonly T[]> {
  const all: T[] = [];
  for await (const each of source) all.push(each);
  return all;
}

/** Starts a server with this handler and connects a channel to it. */
async function pair(t: TestContext, answer: GrpcHandler, more: Partial<GrpcTarget> = {}) {
  const path = join(folder, `made/${count++}.sock`);
  const server = await nodeGrpc.serve(path, answer);
  const channel = nodeGrpc.connect({ at: { kind: 'unix', path }, tls: undefined, connectTimeoutMs: 5000, ...more });
  const end = (): void => {
    channel.close();
    server.end();
  };
  t.after(end);
  return { path, server, channel };
}

const ok = { code: 'OK', message: '' } as const;

const echo: GrpcHandler = async (call) => {
  for await (const message of call.messages(1000)) await call.send(message);
  return ok;
};

test('a bidirectional stream ends when the client has sent everything', timeLimit, async (t) => {
  const ends = await pair(t, echo);
  const call = ends.channel.open('/a.B/Echo');
  const answers = call.messages(1000)[Symbol.asyncIterator]();
  for (const word of ['one', '', 'three']) {
    assert.equal(await call.send(utf8(word)), true);
    assert.equal(textOf((await answers.next()).value), word);
  }
  call.closeSend();
  assert.equal((await answers.next()).done, true);
  assert.deepEqual(await call.ended, ok);
  assert.equal(await call.send(utf8('late')), false);
});

test('unary: the server gets method and metadata, the client gets status and message', timeLimit, async (t) => {
  const ends = await pair(t, async (call) => {
    for await (const message of call.messages(1000)) {
      if (textOf(message) === 'refuse') return { code: 'PERMISSION_DENIED', message: 'nö: 100%\n' };
      await call.send(utf8(`${call.method} ${call.metadata['authorization']}`));
    }
    return ok;
  });
  const ask = (text: string, maxBytes = 1000): Promise<unknown> =>
    ends.channel.unary('/a.B/C', utf8(text), { metadata: { authorization: 'Bearer x' }, timeoutMs: 5000, maxBytes });
  assert.deepEqual(await ask('x'), { kind: 'answer', message: Buffer.from('/a.B/C Bearer x') });
  assert.deepEqual(await ask('refuse'), {
    kind: 'failed',
    status: { code: 'PERMISSION_DENIED', message: 'nö: 100%\n' },
  });
  const long = (await ask('x', 10)) as { readonly status: { readonly code: string } };
  assert.equal(long.status.code, 'RESOURCE_EXHAUSTED');
});

test('handlers that end early, throw, or send no message', timeLimit, async (t) => {
  const ends = await pair(t, async (call) => {
    if (call.method === '/fails') throw new Error('broken');
    if (call.method === '/early') for await (const _ of call.messages(9)) return { code: 'ABORTED', message: 'enough' };
    return { code: 'UNIMPLEMENTED', message: call.method };
  });
  const statusOf = async (method: string): Promise<string> => {
    const call = ends.channel.open(method);
    await call.send(utf8('x'));
    for await (const _ of call.pieces()) assert.fail();
    const { code, message } = await call.ended;
    return `${code} ${message}`;
  };
  assert.equal(await statusOf('/fails'), 'INTERNAL Error: broken');
  assert.equal(await statusOf('/early'), 'ABORTED enough');
  assert.equal(await statusOf('/none'), 'UNIMPLEMENTED /none');
});

test('a large message arrives in pieces', timeLimit, async (t) => {
  const size = 2 ** 20 + 77;
  const message = Buffer.alloc(size, 'abcdefg');
  const ends = await pair(t, async (call) => {
    await call.send(utf8('small'));
    await call.send(message);
    await call.send(utf8('after'));
    return ok;
  });
  const call = ends.channel.open('/a');
  const pieces = await collect(call.pieces());
  assert.deepEqual([pieces[0]?.size, pieces[1]?.size, pieces[1]?.bytes.length], [5, size, 2 ** 18]);
  const large = pieces.slice(1, -1);
  assert.ok(
    large.every((piece, i) => piece.offset === large.slice(0, i).reduce((sum, { bytes }) => sum + bytes.length, 0)),
  );
  assert.ok(Buffer.concat(large.map((piece) => piece.bytes)).equals(message));
  assert.equal(textOf(pieces.at(-1)?.bytes ?? message), 'after');
});

test('pieces can be forwarded before the message is complete', timeLimit, async (t) => {
  const sent = Buffer.alloc(2 ** 20, 'abcdefg');
  const source = await pair(t, async (call) => (await call.send(sent), ok));
  const relay = await pair(t, async (call) => {
    const from = source.channel.open('/a');
    for await (const piece of from.pieces()) await call.sendPiece(piece);
    return from.ended;
  });
  const call = relay.channel.open('/a');
  const [message] = await collect(call.messages(2 ** 21));
  assert.ok(sent.equals(message ?? utf8('')));
  assert.deepEqual(await call.ended, ok);
});

test('a slow reader stops the sender', timeLimit, async (t) => {
  let sent = 0;
  const over = Promise.withResolvers<void>();
  const ends = await pair(t, async (call) => {
    const chunk = Buffer.alloc(2 ** 16);
    while (await call.send(chunk)) sent += chunk.length;
    over.resolve();
    return ok;
  });
  const call = ends.channel.open('/a');
  const reader = call.pieces()[Symbol.asyncIterator]();
  await reader.next();
  let before = -1;
  while (before !== sent) {
    before = sent;
    for (let i = 0; i < 50; i++) await new Promise((resolve) => setImmediate(resolve));
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  assert.ok(sent < 8 * 2 ** 20, `${sent} bytes were sent without a reader`);
  for (let read = 0; read < 2 ** 25;) read += ((await reader.next()).value as { bytes: Uint8Array }).bytes.length;
  assert.ok(sent > before, 'the sender continues when the client reads');
  call.cancel();
  assert.equal((await call.ended).code, 'CANCELLED');
  await over.promise;
});

test('the deadline ends a call at both ends', timeLimit, async (t) => {
  const server = Promise.withResolvers<string>();
  const ends = await pair(t, async (call) => {
    for await (const _ of call.messages(9));
    server.resolve((await call.ended).code);
    return ok;
  });
  const answer = await ends.channel.unary('/a', utf8(''), { timeoutMs: 30, maxBytes: 9 });
  // A unary client has already sent everything, so its handler ends; that of a stream waits.
  assert.equal(answer.kind, 'failed');
  const call = ends.channel.open('/a', { timeoutMs: 30 });
  for await (const _ of call.pieces());
  assert.deepEqual(await call.ended, { code: 'DEADLINE_EXCEEDED', message: 'the call took longer than 30 ms' });
  assert.ok((await server.promise) !== undefined);
});

test('calls end with their server, and the next call connects to the next server', timeLimit, async (t) => {
  const ends = await pair(t, echo);
  const call = ends.channel.open('/a');
  await call.send(utf8('x'));
  const answers = call.messages(9)[Symbol.asyncIterator]();
  await answers.next();
  ends.server.end();
  assert.equal((await answers.next()).done, true);
  assert.equal((await call.ended).code, 'UNAVAILABLE');
  assert.equal(existsSync(ends.path), false);
  const withoutServer = await ends.channel.unary('/a', utf8(''), { timeoutMs: 5000, maxBytes: 9 });
  assert.equal(withoutServer.kind === 'failed' && withoutServer.status.code, 'UNAVAILABLE');
  const next = await nodeGrpc.serve(ends.path, echo);
  const found = await ends.channel.unary('/a', utf8('y'), { timeoutMs: 5000, maxBytes: 9 });
  assert.equal(found.kind, 'answer');
  next.end();
});

test('connecting and pings time out if the server accepts the connection but never responds', timeLimit, async (t) => {
  const silent = createTcp((socket) => void socket.on('error', () => undefined).resume());
  const port = await new Promise<number>((resolve) => {
    silent.listen(0, '127.0.0.1', () => resolve((silent.address() as AddressInfo).port));
  });
  t.after(() => silent.close());
  const at = { kind: 'tcp', host: '127.0.0.1', port } as const;
  const tls = nodeGrpc.connect({ at, tls: { roots: undefined }, connectTimeoutMs: 50 });
  const answer = await tls.unary('/a', utf8(''), { timeoutMs: 30_000, maxBytes: 9 });
  assert.deepEqual(answer, { kind: 'failed', status: { code: 'UNAVAILABLE', message: 'no connection within 50 ms' } });
  const plain = nodeGrpc.connect({
    at,
    tls: undefined,
    connectTimeoutMs: 5000,
    keepalive: { everyMs: 20, timeoutMs: 50 },
  });
  const call = plain.open('/a');
  for await (const _ of call.pieces());
  assert.deepEqual(await call.ended, { code: 'UNAVAILABLE', message: 'no answer to a ping within 50 ms' });
});

test('an HTTP/2 server without gRPC', timeLimit, async (t) => {
  const server = createServer((_request, response) => response.writeHead(503).end('<html>The server is busy.</html>'));
  const port = await new Promise<number>((resolve) => {
    server.listen(0, '127.0.0.1', () => resolve((server.address() as AddressInfo).port));
  });
  const channel = nodeGrpc.connect({
    at: { kind: 'tcp', host: '127.0.0.1', port },
    tls: undefined,
    connectTimeoutMs: 5000,
  });
  t.after(() => {
    channel.close();
    server.close();
  });
  const answer = await channel.unary('/a', utf8(''), { timeoutMs: 5000, maxBytes: 9 });
  assert.equal(answer.kind === 'failed' && answer.status.code, 'UNAVAILABLE');
});

test(
  "the call ends with the server's status, even if the client cancels right after the last message",
  timeLimit,
  async (t) => {
    const ends = await pair(t, () => Promise.resolve({ code: 'UNAUTHENTICATED', message: 'no token' }));
    const call = ends.channel.open('/a');
    for await (const _ of call.pieces()) assert.fail();
    call.cancel();
    assert.deepEqual(await call.ended, { code: 'UNAUTHENTICATED', message: 'no token' });
  },
);

test('invalid metadata is reported with its name', timeLimit, async (t) => {
  const ends = await pair(t, echo);
  for (const authorization of ['Bearer a\nb', 'Bearer \u0000', 'Bearer ä'])
    assert.throws(
      () => ends.channel.open('/a', { metadata: { authorization } }),
      /"authorization" contains characters/,
    );
  assert.equal((await ends.channel.unary('/a', utf8('x'), { timeoutMs: 30_000, maxBytes: 9 })).kind, 'answer');
});

test('a response above the limit is an error, whatever status the server sends', timeLimit, async (t) => {
  const ends = await pair(t, async (call) => (await call.send(utf8('long')), ok));
  const call = ends.channel.open('/a');
  for await (const _ of call.messages(3)) assert.fail();
  assert.equal((await call.ended).code, 'RESOURCE_EXHAUSTED');
});
