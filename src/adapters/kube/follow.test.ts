import assert from 'node:assert/strict';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { after, test } from 'node:test';
import { prng } from '../../core/std/prng.ts';
import type { Follower } from '../../ports/cluster.ts';
import { followResource } from './follow.ts';
import { transport } from './transport.ts';

/** An expected request and its response. */
interface Turn {
  readonly expect: string;
  readonly reply: (response: ServerResponse) => void;
}

const object = (name: string, version: number) => ({ metadata: { uid: name, name, resourceVersion: String(version) } });
const page =
  (version: number, ...objects: readonly object[]): Turn['reply'] =>
  (response) =>
    response.end(JSON.stringify({ metadata: { resourceVersion: String(version) }, items: objects }));
const status =
  (code: number): Turn['reply'] =>
  (response) =>
    response.writeHead(code).end('{}');
const event = (type: string, value: object): string => `${JSON.stringify({ type, object: value })}\n`;
const added = event('ADDED', object('p3', 110));
const bookmark = event('BOOKMARK', { metadata: { resourceVersion: '180' } });
const expired = event('ERROR', { kind: 'Status', code: 410, reason: 'Expired' });
const stream =
  (...lines: readonly string[]): Turn['reply'] =>
  (response) =>
    response.end(lines.join(''));
const hang =
  (...lines: readonly string[]): Turn['reply'] =>
  (response) =>
    void (response.writeHead(200), response.flushHeaders(), response.write(lines.join('') || '\n'));

const list: Turn = { expect: 'LIST', reply: page(100, object('p1', 90), object('p2', 95)) };
const relist: Turn = { expect: 'LIST', reply: page(300, object('p1', 90), object('p3', 250)) };
const last: Turn = { expect: 'WATCH rv=300', reply: hang() };
const expectedChanges = ['put p1', 'put p2', 'put p3', 'put p3', 'remove p2'];

const silent = 'a silent stream';
const scripts: Readonly<Record<string, readonly Turn[]>> = {
  'an event reports that the version has expired': [
    list,
    { expect: 'WATCH rv=100', reply: stream(added, bookmark) },
    { expect: 'WATCH rv=180', reply: stream(expired) },
    relist,
    last,
  ],
  'a response reports that the version has expired': [
    list,
    { expect: 'WATCH rv=100', reply: stream(added, bookmark) },
    { expect: 'WATCH rv=180', reply: status(410) },
    relist,
    last,
  ],
  'without a bookmark, the watch continues after the last event': [
    list,
    { expect: 'WATCH rv=100', reply: stream(added) },
    { expect: 'WATCH rv=110', reply: stream(expired) },
    relist,
    last,
  ],
  'the next list fails': [
    list,
    { expect: 'WATCH rv=100', reply: stream(added, bookmark) },
    { expect: 'WATCH rv=180', reply: stream(expired) },
    { expect: 'LIST', reply: status(500) },
    relist,
    last,
  ],
  [silent]: [
    list,
    { expect: 'WATCH rv=100', reply: hang(added) },
    { expect: 'WATCH rv=110', reply: stream(expired) },
    relist,
    last,
  ],
};

for (const [name, script] of Object.entries(scripts))
  test(`follow: ${name}`, async () => {
    const { changes, requests, done, follower } = await play(script, name === silent ? 1000 : undefined);
    await done;
    follower.stop();
    assert.deepEqual(
      requests,
      script.map(({ expect }) => expect),
    );
    assert.deepEqual(changes, expectedChanges);
    assert.equal(follower.synced(), true);
  });

for (const [what, text] of [
  ['very large objects is not read completely', ' '.repeat(33 * 2 ** 20)],
  ['very many values is not parsed', `[${'{},'.repeat(1_100_000)}`],
] as const)
  test(`follow: a page with ${what}, and the next one is smaller`, async () => {
    const sizes: (string | null)[] = [];
    const reply = (response: ServerResponse): void => {
      sizes.push(new URL(response.req.url ?? '', 'http://x').searchParams.get('limit'));
      if (sizes.length === 1) response.write(text);
      list.reply(response);
    };
    const turn = { expect: 'LIST', reply };
    const { requests, done, follower } = await play([turn, turn, { ...last, expect: 'WATCH rv=100' }]);
    await done;
    follower.stop();
    assert.deepEqual(requests, ['LIST', 'LIST', 'WATCH rv=100']);
    assert.deepEqual(sizes, ['500', '125']);
  });

test('follow: after an outage, the follower reconnects with one connection', async () => {
  const refused = 4;
  const script = [
    ...Array.from({ length: refused }, (): Turn => ({ expect: 'LIST', reply: (response) => response.destroy() })),
    list,
    { ...last, expect: 'WATCH rv=100' },
  ];
  const { requests, done, follower, sockets } = await play(script);
  await done;
  assert.equal(requests.length, script.length);
  assert.equal(sockets(), 1);
  follower.stop();
});

test('a resource is absent until the server serves it', async () => {
  const script: Turn[] = [{ expect: 'LIST', reply: status(404) }, list, { ...last, expect: 'WATCH rv=100' }];
  const { done, follower, absences } = await play(script);
  await done;
  follower.stop();
  assert.deepEqual([absences.includes(true), follower.absent(), follower.synced()], [true, false, true]);
  assert.equal(follower.hasFailed(), true);
});

test('a resource is not absent after its watch has resumed', async () => {
  const resumed: Turn = { expect: 'WATCH rv=100', reply: (response) => void response.end(bookmark) };
  const script = [list, { expect: 'WATCH rv=100', reply: status(404) }, resumed, { ...last, expect: 'WATCH rv=180' }];
  const { done, follower, absences } = await play(script);
  await done;
  follower.stop();
  assert.deepEqual(absences, [false, false, true, false]);
});

const closing: (() => void)[] = [];
after(() => {
  for (const close of closing) close();
});

interface Played {
  readonly changes: string[];
  readonly requests: string[];
  /** The value of `absent()` before each request. */
  readonly absences: readonly boolean[];
  readonly done: Promise<void>;
  readonly follower: Follower;
  readonly sockets: () => number;
}

/** Runs a script. `done` resolves with the request for the last turn. */
async function play(script: readonly Turn[], graceMs = 60_000): Promise<Played> {
  const requests: string[] = [];
  const absences: boolean[] = [];
  let current: Follower | undefined;
  const { promise: done, resolve } = Promise.withResolvers<void>();
  const server = createServer((request, response) => {
    const turn = script[requests.length];
    requests.push(shortForm(request));
    absences.push(current?.absent() ?? false);
    turn?.reply(response);
    if (requests.length === script.length) resolve();
  });
  const url = await listen(server);
  const http = transport({ url, options: () => Promise.resolve({}) });
  const changes: string[] = [];
  const sink = {
    put: (value: unknown) => void changes.push(`put ${nameOf(value)}`),
    remove: (uid: string) => void changes.push(`remove ${uid}`),
  };
  const policy = {
    firstDelayMs: 2,
    longestDelayMs: 2000,
    healthyMs: 0,
    watchSeconds: 0,
    watchSpreadSeconds: 0,
    graceMs,
  };
  const options = { transport: http, nowMs: Date.now, prng: prng(1), policy, log: () => {} };
  const follower = followResource(
    { group: '', version: 'v1', plural: 'pods', namespace: 'team-a' },
    'metadata',
    sink,
    options,
  );
  current = follower;
  closing.push(
    follower.stop,
    http.close,
    () => server.closeAllConnections(),
    () => server.close(),
  );
  return { changes, requests, absences, done, follower, sockets: () => connections(server) };
}

function shortForm({ url = '', headers }: IncomingMessage): string {
  const { pathname, searchParams: query } = new URL(url, 'http://x');
  assert.equal(pathname, '/api/v1/namespaces/team-a/pods');
  assert.match(headers.accept ?? '', /as=PartialObjectMetadata/);
  if (query.get('watch') === null) {
    assert.equal(query.get('resourceVersion'), null);
    return 'LIST';
  }
  assert.equal(query.get('allowWatchBookmarks'), 'true');
  assert.ok(query.has('timeoutSeconds'));
  return `WATCH rv=${query.get('resourceVersion')}`;
}

async function listen(server: Server): Promise<URL> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  server.on('connection', (socket) => {
    counts.set(server, (counts.get(server) ?? 0) + 1);
    socket.on('close', () => counts.set(server, (counts.get(server) ?? 1) - 1));
  });
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

const counts = new WeakMap<Server, number>();
function connections(server: Server): number {
  return counts.get(server) ?? 0;
}

function nameOf(value: unknown): string {
  return (value as { metadata: { name: string } }).metadata.name;
}
