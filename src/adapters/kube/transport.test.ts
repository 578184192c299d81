import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type TestContext, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { TransientError } from '../../core/std/errors.ts';
import { transport } from './transport.ts';

const get = { method: 'GET', path: '/api' } as const;

async function clientOf(answer: RequestListener, context: TestContext) {
  const server = createServer(answer);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
  const client = transport({ url, options: async () => ({}) });
  context.after(() => {
    client.close();
    server.close();
  });
  return client;
}

/** A server that answers some requests on each connection, and closes it when the next one arrives. */
async function closingAfter(answers: number, context: TestContext) {
  const counts = new Map<unknown, number>();
  const client = await clientOf(({ socket }, response) => {
    const earlier = counts.get(socket) ?? 0;
    counts.set(socket, earlier + 1);
    if (earlier < answers) response.end('{}\n');
    else socket.destroy();
  }, context);
  return { client, requestsByConnection: () => [...counts.values()] };
}

test('a GET is repeated for each kept connection that the server has closed', async (context) => {
  const { client, requestsByConnection } = await closingAfter(1, context);
  await Promise.all([client.send(get), client.send(get)]);
  assert.equal((await client.send(get)).status, 200);
  assert.deepEqual(requestsByConnection(), [2, 2, 1]);
});

test('a response has the time of the server if the request asks for it', async (context) => {
  const client = await clientOf(
    (_, response) => response.setHeader('date', new Date(5000).toUTCString()).end('{}'),
    context,
  );
  const answers = [await client.send({ ...get, readsDate: true }), await client.send(get)];
  assert.deepEqual(
    answers.map(({ dateMs }) => dateMs),
    [5000, undefined],
  );
});

test('a watch is repeated if the server has closed the kept connection', async (context) => {
  const { client } = await closingAfter(1, context);
  await client.send(get);
  assert.deepEqual(await new Promise((end) => client.stream(get, { value: () => {}, end })), { kind: 'closed' });
});

test('a write is not repeated, because the server may have received it', async (context) => {
  const { client, requestsByConnection } = await closingAfter(1, context);
  await client.send(get);
  await assert.rejects(client.send({ ...get, method: 'POST', body: {} }), TransientError);
  assert.deepEqual(requestsByConnection(), [2]);
});

test('a GET on a new connection is not repeated', async (context) => {
  const { client, requestsByConnection } = await closingAfter(0, context);
  await assert.rejects(client.send(get), TransientError);
  assert.deepEqual(requestsByConnection(), [1]);
});

test('a response is requested with gzip, and its limit applies after decompression', async (context) => {
  const client = await clientOf(({ headers }, response) => {
    response.setHeader('content-encoding', headers['accept-encoding'] ?? '');
    response.end(gzipSync(JSON.stringify('x'.repeat(1000))));
  }, context);
  assert.equal((await client.send(get)).body, 'x'.repeat(1000));
  await assert.rejects(client.send({ ...get, maxBytes: 500 }), /longer than 500 bytes/);
});

test('a compressed response fails if its connection breaks', async (context) => {
  const client = await clientOf(({ socket }, response) => {
    response.setHeader('content-encoding', 'gzip');
    response.write(gzipSync('{}').subarray(0, 12), () => socket.destroy());
  }, context);
  await assert.rejects(client.send(get), TransientError);
});

test('the lines of a watch can span many chunks', async (context) => {
  const values = ['é'.repeat(200_000), 'a', 'b'.repeat(70_000)];
  const client = await clientOf((_, response) => response.end(values.map((each) => `"${each}"\n`).join('')), context);
  const received: unknown[] = [];
  await new Promise((end) => client.stream(get, { value: (each) => void received.push(each), end }));
  assert.deepEqual(received, values);
});
