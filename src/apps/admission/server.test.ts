import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Server as HttpsServer } from 'node:https';
import { Socket } from 'node:net';
import { mock, test } from 'node:test';
import { type ConnectionOptions, connect, type TLSSocket } from 'node:tls';
import { issue, newAuthority } from './authority.ts';
import { readBody } from './body.ts';
import { memoryBudget } from './memory-budget.ts';
import { type Certificate, type ListenOptions, listen } from './server.ts';
import { clientAuthority } from './testing/client-authority.ts';

const lifetime = { nowMs: Date.now(), lifetimeMs: 3_600_000 };

interface Server {
  readonly port: number;
  /** Connects with TLS; resolves when the connection is open. */
  readonly open: (options?: ConnectionOptions) => Promise<TLSSocket>;
}

type Options = Pick<ListenOptions, 'bodyMs' | 'onCut'> & Pick<Certificate, 'clientCa'>;

/** Listens until `use` has ended; reads requests, but does not answer them. */
async function whileListening(use: (server: Server) => Promise<void>, options: Options = {}): Promise<void> {
  const authority = await newAuthority(lifetime);
  const { clientCa, ...rest } = options;
  const certificate = { ...(await issue(authority, ['localhost'], lifetime)), ...(clientCa ? { clientCa } : {}) };
  const memory = memoryBudget(1e6);
  const listener = await listen({
    address: { host: '127.0.0.1', port: 0 },
    certificate,
    onRequest: async (request) => void (await readBody(request, memory)),
    ...rest,
  });
  const { port } = listener;
  const open = async (more: ConnectionOptions = {}): Promise<TLSSocket> => {
    const client = connect({ host: 'localhost', port, ca: authority.cert, ...more });
    await once(client, 'secureConnect');
    return client;
  };
  try {
    await use({ port, open });
  } finally {
    await listener.close(0);
  }
}

const post = 'POST /krispr HTTP/1.1\r\nhost: x\r\ncontent-type: application/json\r\n';

test('connections have TCP_NODELAY', async () => {
  const setNoDelay = mock.method(Socket.prototype, 'setNoDelay');
  await whileListening(async ({ port, open }) => {
    (await open()).destroy();
    const accepted = setNoDelay.mock.calls.filter(({ this: socket }) => (socket as Socket).localPort === port);
    assert.deepEqual(
      accepted.map(({ arguments: [on = true] }) => on),
      [true],
    );
  }).finally(() => mock.restoreAll());
});

test('clients that offer HTTP/2 get HTTP/1.1, as API servers use', () =>
  whileListening(async ({ open }) => {
    const client = await open({ ALPNProtocols: ['h2', 'http/1.1'] });
    assert.equal(client.alpnProtocol, 'http/1.1');
    client.destroy();
  }));

test('a body that does not end in time gets 408', () =>
  whileListening(
    async ({ open }) => {
      const client = await open();
      client.write(`${post}content-length: 10\r\n\r\n{`);
      const [answer] = (await once(client, 'data')) as [Buffer];
      assert.match(answer.toString(), /^HTTP\/1\.1 408 /);
      await once(client, 'close');
    },
    { bodyMs: 20 },
  ));

test('a connection without a request stays open for longer than API servers keep it', () => {
  const on = mock.method(HttpsServer.prototype, 'on');
  return whileListening(async () => {
    const { headersTimeout, requestTimeout, keepAliveTimeout } = (on.mock.calls.at(-1)?.this ?? {}) as HttpsServer;
    assert.ok(Math.min(headersTimeout, requestTimeout, keepAliveTimeout) > 90_000);
  }).finally(() => mock.restoreAll());
});

for (const [what, text, cause = 'input'] of [
  ['requests without a host', 'GET / HTTP/1.1\r\n\r\n'.repeat(3), 'pipelining'],
  ['unknown expectations', 'GET / HTTP/1.1\r\nhost: x\r\nexpect: x\r\n\r\n'.repeat(3), 'pipelining'],
  ['a body of tiny chunks', `${post}transfer-encoding: chunked\r\n\r\n${'1\r\nx\r\n'.repeat(10_000)}`],
  ['a body of small chunks', `${post}transfer-encoding: chunked\r\n\r\n${'7\r\nxxxxxxx\r\n'.repeat(50_000)}`],
  ['empty lines after chunks', `${post}transfer-encoding: chunked\r\n\r\n0\r\n\r\n${'\r\n'.repeat(200_000)}`],
  ['empty lines', '\r\n'.repeat(50_000)],
  ['empty lines after a request', `${post}content-length: 2\r\n\r\n{}${'\r\n'.repeat(100_000)}`],
] as const)
  test(`a connection is closed after ${what}`, () => {
    const causes: string[] = [];
    const use = async ({ open }: Server): Promise<void> => {
      const client = (await open()).on('error', () => {}).resume();
      client.write(text);
      await new Promise((closed) => client.on('close', closed));
      assert.deepEqual(causes, [cause]);
    };
    return whileListening(use, { onCut: (because) => causes.push(because) });
  });

test('with client roots, only clients with a certificate from them are accepted', async () => {
  const [clients, others] = [await clientAuthority(), await clientAuthority()];
  const cuts: string[] = [];
  const isAccepted = async (open: Server['open'], certificate?: Certificate): Promise<boolean> => {
    const client = await open({ ...certificate, ca: undefined, rejectUnauthorized: false });
    const accepted = new Promise<boolean>((resolve) => {
      client.on('data', () => resolve(true)).on('error', () => resolve(false));
      client.on('close', () => resolve(false));
    });
    client.write(`${post}content-length: 0\r\nexpect: 100-continue\r\n\r\n`);
    return accepted.finally(() => client.destroy());
  };
  await whileListening(
    async ({ open }) => {
      assert.equal(await isAccepted(open, clients.client), true);
      assert.equal(await isAccepted(open, others.client), false);
      assert.equal(await isAccepted(open), false);
    },
    { clientCa: clients.root, onCut: (because) => cuts.push(because) },
  );
  assert.deepEqual(cuts, ['certificate', 'certificate']);
  await assert.rejects(
    whileListening(() => Promise.resolve(), { clientCa: 'half a file' }),
    /roots of client certificates/,
  );
});

test('a connection closes after its next answer if the client roots have changed', async (t) => {
  const [clients, others] = [await clientAuthority(), await clientAuthority()];
  const own = await issue(await newAuthority(lifetime), ['localhost'], lifetime);
  const { port, useCertificate, close } = await listen({
    address: { host: '127.0.0.1', port: 0 },
    certificate: { ...own, clientCa: clients.root },
    onRequest: (_, response) => Promise.resolve(void response.end()),
  });
  t.after(() => close(0));
  const client = connect({ host: '127.0.0.1', port, ...clients.client, rejectUnauthorized: false });
  const answerWith = async (clientCa: string): Promise<string> => {
    useCertificate({ ...own, clientCa });
    client.write(`${post}content-length: 0\r\n\r\n`);
    return String(await once(client, 'data'));
  };
  assert.match(await answerWith(clients.root), /200 OK.*keep-alive/is);
  assert.match(await answerWith(clients.root), /200 OK.*keep-alive/is);
  assert.match(await answerWith(others.root), /200 OK.*connection: close/is);
});
