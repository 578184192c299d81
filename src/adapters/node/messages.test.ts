// Uses real sockets on ports that the kernel chooses.
import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { connect } from 'node:net';
import { type TestContext, test } from 'node:test';
import type { MessageHandler, MessageResult, Transport } from '../../ports/messages.ts';
import { nodeMessages } from './messages.ts';

const loopback = '127.0.0.1';
const echo: MessageHandler = (message) => Promise.resolve(message);
const any = (): boolean => true;
const hello = Buffer.from('hello');

async function serving(
  t: TestContext,
  transport: Transport,
  reply: MessageHandler = echo,
  host = loopback,
): Promise<number> {
  const server = await nodeMessages.serve(transport, { host, port: 0 }, reply);
  t.after(server.end);
  return server.port;
}

function text(replied: MessageResult): string {
  return replied.kind === 'answer' ? Buffer.from(replied.message).toString('utf8') : replied.problem;
}

for (const transport of ['udp', 'tcp'] as const) {
  test(`${transport}: IPv4 and IPv6: a message and its response, also a long one`, async (t) => {
    for (const host of [loopback, '::1']) {
      const port = await serving(t, transport, echo, host);
      for (const message of [hello, Buffer.alloc(20_000, 120)]) {
        const replied = await nodeMessages.ask(
          transport,
          { host, port },
          { message, timeoutMs: 10_000, isAnswer: any },
        );
        assert.equal(text(replied), message.toString('utf8'));
      }
    }
  });

  test(`${transport}: a closed port is reported at once`, async (t) => {
    const server = await nodeMessages.serve(transport, { host: loopback, port: 0 }, echo);
    server.end();
    const question = { message: hello, timeoutMs: 60_000, isAnswer: any };
    assert.match(
      text(await nodeMessages.ask(transport, { host: loopback, port: server.port }, question)),
      /ECONNREFUSED/,
    );
    const port = await serving(t, transport);
    await assert.rejects(nodeMessages.serve(transport, { host: loopback, port }, echo), /EADDRINUSE/);
  });

  test(`${transport}: a server that does not respond: the time-out applies`, async (t) => {
    const port = await serving(t, transport, () => Promise.resolve(undefined));
    const question = { message: hello, timeoutMs: 50, isAnswer: any };
    assert.equal(
      text(await nodeMessages.ask(transport, { host: loopback, port }, question)),
      'no response within 50 ms',
    );
  });
}

test('an unrelated message is ignored over UDP and ends the query over TCP', async (t) => {
  const isAnswer = (message: Uint8Array): boolean => message.length < 5;
  const port = await serving(t, 'udp');
  const waited = await nodeMessages.ask('udp', { host: loopback, port }, { message: hello, timeoutMs: 50, isAnswer });
  assert.equal(text(waited), 'no response within 50 ms');
  const tcpPort = await serving(t, 'tcp');
  const question = { message: hello, timeoutMs: 60_000, isAnswer };
  assert.equal(
    text(await nodeMessages.ask('tcp', { host: loopback, port: tcpPort }, question)),
    'the response belongs to another query',
  );
});

/** Sends bytes and returns the received ones after the server has closed the connection. */
function exchange(port: number, chunks: readonly Uint8Array[]): Promise<string> {
  const { promise, resolve } = Promise.withResolvers<string>();
  const socket = connect({ host: loopback, port });
  let received = '';
  socket.on('data', (chunk) => {
    received += chunk.toString('latin1');
  });
  socket.on('close', () => resolve(received));
  for (const chunk of chunks) socket.write(chunk);
  socket.end();
  return promise;
}

test('tcp: a connection carries several messages in any chunks; an incomplete last one is dropped', async (t) => {
  const port = await serving(t, 'tcp');
  const bytes = Buffer.from('\0\x01a\0\x02bc\0\x05d', 'latin1');
  assert.equal(
    await exchange(
      port,
      [...bytes].map((byte) => Buffer.from([byte])),
    ),
    '\0\x01a\0\x02bc',
  );
});

test('tcp: the number of queries per connection is limited', async (t) => {
  const port = await serving(t, 'tcp');
  const received = await exchange(port, [Buffer.from('\0\x01a'.repeat(200), 'latin1')]);
  assert.equal(received.length, 128 * 3);
});

test('tcp: replies are sent as soon as they are ready', async (t) => {
  const first = Promise.withResolvers<Uint8Array>();
  const port = await serving(t, 'tcp', (message) => {
    if (message[0] === 97) return first.promise;
    first.resolve(message.slice().fill(97));
    return Promise.resolve(message);
  });
  assert.equal((await exchange(port, [Buffer.from('\0\x01a\0\x01b', 'latin1')])).length, 6);
});

test('udp: a client that has left does not cost another one its answer', async (t) => {
  const [asked, left] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const port = await serving(t, 'udp', async (message) => {
    if (message.length === 1) asked.resolve();
    else left.resolve();
    await left.promise;
    return message;
  });
  const leaving = createSocket('udp4');
  leaving.send('x', port, loopback);
  await asked.promise;
  await new Promise<void>((resolve) => leaving.close(resolve));
  const replied = await nodeMessages.ask(
    'udp',
    { host: loopback, port },
    { message: hello, timeoutMs: 3000, isAnswer: any },
  );
  assert.equal(text(replied), 'hello');
});

test('tcp: a client that has closed its side still gets its answer', async (t) => {
  const port = await serving(t, 'tcp', (message) => new Promise((resolve) => setTimeout(resolve, 20, message)));
  const socket = connect(port, loopback).end(Buffer.from([0, 1, 7]));
  const [first] = (await Promise.race([once(socket, 'data'), once(socket, 'close')])) as readonly unknown[];
  assert.deepEqual(first, Buffer.from([0, 1, 7]));
});

test('udp: a server to which the socket cannot connect is reported at once', async () => {
  // A socket needs a further option to connect to the broadcast address.
  const replied = await nodeMessages.ask(
    'udp',
    { host: '255.255.255.255', port: 53 },
    { message: hello, timeoutMs: 3000, isAnswer: any },
  );
  assert.match(text(replied), /connect/);
});
