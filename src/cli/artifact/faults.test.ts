// What a virtual machine does if the store, the network, the disk or its clock is at fault.
import assert from 'node:assert/strict';
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, beforeEach, describe, test } from 'node:test';
import { TargetFile } from '@tufjs/models';
import { artifactSource } from '../../adapters/artifacts/index.ts';
import type { ArtifactResult } from '../../ports/artifacts.ts';
import type { Io } from '../shared/io.ts';
import { capture } from '../testing/capture.ts';
import { readRepository } from './repository/read.ts';
import { writeTargets } from './repository/write.ts';
import { artifact, publishOne, publishRevision, signing } from './testing/published.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-artifact-'));
const dayMs = 86_400_000;
/** A copy of it for each test; creating one takes longer. */
const original = join(top, 'original');
let folder = '';
let machine = '';
let answer: RequestListener;
let idleMs = 0;
const server = createServer((request, response) => answer(request, response));

before(async () => {
  await publishOne(original);
  await new Promise<void>((listening) => void server.listen(0, '127.0.0.1', listening));
});
after(() => {
  server.closeAllConnections();
  server.close();
  rmSync(top, { recursive: true });
});

const serveFile: RequestListener = ({ url = '', headers }, response) => {
  const path = join(folder, 'store', url);
  if (!existsSync(path)) return response.writeHead(404).end();
  const from = Number(/^bytes=(\d+)-$/.exec(headers.range ?? '')?.[1] ?? 0);
  const bytes = readFileSync(path);
  if (from > 0) response.writeHead(206, { 'content-range': `bytes ${from}-${bytes.length - 1}/${bytes.length}` });
  return response.end(bytes.subarray(from));
};

/** Answers requests for the archive in another way. */
function answerArchive(other: RequestListener): void {
  answer = (request, response) => (request.url?.endsWith('.zst') ? other : serveFile)(request, response);
}

function install(revision = '1-25-2', store?: string, signal?: AbortSignal): Promise<ArtifactResult> {
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return artifactSource({
    store: store ?? address,
    platform: 'linux-x64',
    rootFile: join(folder, 'keys/root.json'),
    cacheFolder: join(machine, 'cache'),
    idleMs,
  }).install({ revision, folder: join(machine, revision), ...(signal && { signal }) });
}

async function assertInstalled(revision = '1-25-2'): Promise<void> {
  assert.deepEqual(await install(revision), { kind: 'installed', folder: join(machine, revision) });
  assert.deepEqual(readFileSync(join(machine, revision, 'envoy')), readFileSync(join(folder, 'files/envoy')));
  assert.deepEqual(readdirSync(join(machine, 'cache')), ['metadata']);
}

async function assertFails(because: RegExp, { isFinal = false, revision = '1-25-2' } = {}): Promise<void> {
  const result = await install(revision);
  assert.ok(result.kind === 'failed', 'it is installed');
  assert.match(result.because, because);
  assert.equal(result.isFinal, isFinal);
  const left = existsSync(machine) ? readdirSync(machine).filter((name) => name !== 'cache') : [];
  assert.deepEqual(left, []);
  if (isFinal) assert.deepEqual(readdirSync(join(machine, 'cache')), ['metadata']);
}

describe('an installation', () => {
  beforeEach(() => {
    folder = mkdtempSync(join(top, 'test-'));
    machine = join(folder, 'machine');
    cpSync(original, folder, { recursive: true });
    answer = serveFile;
    idleMs = 10_000;
  });

  test('a machine installs from a web server and from a folder, and a second time does nothing', async () => {
    await assertInstalled();
    answer = (_, response) => response.destroy();
    await assertInstalled();
    rmSync(machine, { recursive: true });
    assert.equal((await install('1-25-2', join(folder, 'store'))).kind, 'installed');
  });

  test('half a download continues where it ended', async () => {
    answerArchive((request, response) => {
      response.writeHead(200, { 'content-length': 200_000 });
      response.write(readFileSync(join(folder, 'store', request.url ?? '')).subarray(0, 150_000), () =>
        response.destroy(),
      );
    });
    await assertFails(/terminated|closed|only \d+ of/);
    const ranges: (string | undefined)[] = [];
    answerArchive((request, response) => {
      ranges.push(request.headers.range);
      serveFile(request, response);
    });
    await assertInstalled();
    assert.match(String(ranges), /^bytes=[1-9]\d{3,}-$/);
  });

  test('an aborted download does not wait for a silent server, and the next attempt works', async () => {
    const download = new AbortController();
    answer = () => download.abort();
    assert.match(JSON.stringify(await install('1-25-2', undefined, download.signal)), /aborted/);
    answer = serveFile;
    await assertInstalled();
  });

  test('an unfinished download of another revision is removed before a download begins', async () => {
    mkdirSync(join(machine, 'cache'), { recursive: true });
    writeFileSync(join(machine, 'cache/other.part'), 'takes space');
    answerArchive((_, response) => response.destroy());
    await assertFails(/closed/);
    assert.deepEqual(readdirSync(join(machine, 'cache')), ['metadata']);
  });

  test('a server that falls silent does not stop the machine', async () => {
    idleMs = 300;
    answerArchive(({ url = '' }, response) => {
      response.writeHead(200).write(readFileSync(join(folder, 'store', url)).subarray(0, 1000));
    });
    await assertFails(/no data for 0.3 s/);
    answer = () => undefined;
    await assertFails(/no data for 0.3 s/);
    answer = serveFile;
    idleMs = 10_000;
    await assertInstalled();
  });

  test('a server that sends more, less or other bytes than announced does no harm', async () => {
    answerArchive((_, response) => response.end('short'));
    await assertFails(/sent only 5 of \d+ bytes/);
    answerArchive((_, response) => {
      const write = (): void => {
        if (!response.destroyed) response.write(Buffer.alloc(100_000), () => setImmediate(write));
      };
      write();
    });
    await assertFails(/sent a wrong 1-25-2\/linux-x64.tar.zst: it does not have the signed hash$/);
    answer = serveFile;
    await assertInstalled();
  });

  test('a machine continues after its installer was killed', async () => {
    await assertInstalled();
    const metadata = join(machine, 'cache/metadata');
    for (const rest of [join(metadata, '.new'), join(machine, '1-25-2.new')])
      cpSync(join(machine, '1-25-2'), rest, { recursive: true });
    rmSync(join(machine, '1-25-2'), { recursive: true });
    writeFileSync(join(metadata, 'root.json'), '');
    writeFileSync(join(metadata, 'timestamp.json'), '{');
    await assertInstalled();
    assert.deepEqual(readdirSync(machine), ['1-25-2', 'cache']);
  });

  test('a web page in the place of the store is an error that names the store', async () => {
    answer = (_, response) => response.end('<html>Log in</html>');
    await assertFails(/^the metadata in http:.* is not valid: metadata\/2.root.json is not a JSON object/);
  });

  test('metadata with signatures of other keys is refused', async () => {
    const attacker = join(folder, 'attacker');
    await publishOne(attacker);
    rmSync(join(folder, 'store'), { recursive: true });
    cpSync(join(attacker, 'store'), join(folder, 'store'), { recursive: true });
    await assertFails(/signed by 0\/1 keys/);
  });

  test('a machine that gets another root.json no longer trusts the old keys', async () => {
    await assertInstalled();
    rmSync(join(machine, '1-25-2'), { recursive: true });
    const other = join(folder, 'other');
    await publishOne(other);
    cpSync(join(other, 'keys/root.json'), join(folder, 'keys/root.json'));
    await assertFails(/signed by 0\/1 keys/);
    assert.equal((await install('1-25-2', join(other, 'store'))).kind, 'installed');
  });

  test('an older state of the store is refused, while older artifacts stay installable', async () => {
    const store = join(folder, 'store/metadata/timestamp.json');
    const old = readFileSync(store);
    await publishRevision('1-26-0', folder);
    await assertInstalled('1-26-0');
    await assertInstalled('1-25-2');
    rmSync(join(machine, '1-25-2'), { recursive: true });
    rmSync(join(machine, '1-26-0'), { recursive: true });
    writeFileSync(store, old);
    // The machine keeps the newer state if only the format of its root changes.
    const root = join(folder, 'keys/root.json');
    writeFileSync(root, JSON.stringify(JSON.parse(readFileSync(root, 'utf8')), undefined, 8));
    await assertFails(/version \d is less than current version \d/);
  });

  test('metadata of two states is refused', async () => {
    await publishRevision('1-26-0', folder);
    const metadata = join(folder, 'store/metadata');
    cpSync(join(metadata, '2.snapshot.json'), join(metadata, '3.snapshot.json'));
    await assertFails(/Snapshot version doesn't match timestamp/);
  });

  test('expired metadata is refused until it is renewed', async () => {
    await artifact(`publish ${signing}`, folder, Date.now() - 31 * dayMs);
    await assertFails(
      /metadata in http.* is not valid: .*timestamp.json is expired; renew it with `fairway artifact publish`/,
    );
    await artifact(`publish ${signing}`, folder);
    await assertInstalled();
  });

  test('a publisher whose clock is behind gets a warning', async () => {
    const publish = (nowMs: number) => capture(['artifact', 'publish', ...signing.split(' ')], { cwd: folder, nowMs });
    assert.match((await publish(Date.now() - 40 * dayMs)).stderr, /earlier than before .* clock is wrong/);
    assert.doesNotMatch((await publish(Date.now())).stderr, /warning/);
  });

  test('a machine whose clock is two years behind installs, but does not go back', async () => {
    const metadata = join(folder, 'store/metadata');
    const old = readFileSync(join(metadata, 'timestamp.json'));
    const nowMs = Date.now() + 730 * dayMs;
    await artifact(`rotate ${signing}`, folder, nowMs);
    await artifact(`publish ${signing}`, folder, nowMs);
    await assertInstalled();
    rmSync(join(machine, '1-25-2'), { recursive: true });
    writeFileSync(join(metadata, 'timestamp.json'), old);
    await assertFails(/less than current version/);
  });

  /** Signs the published artifact with another size. */
  async function announce(unpackedBytes: number): Promise<void> {
    const repository = await readRepository({ store: 'store', keys: 'keys' }, { cwd: folder } as Io);
    const [target] = Object.values(repository.targets.signed.targets);
    assert.ok(target);
    const { length, path, hashes } = target;
    const changed = new TargetFile({ length, path, hashes, unrecognizedFields: { custom: { unpackedBytes } } });
    await writeTargets(repository, { [path]: changed }, Date.now());
  }

  test('a full disk is noticed before the download', async () => {
    await announce(1e18);
    mkdirSync(join(machine, '1-25-2.new'), { recursive: true }); // of a killed process; it must not count
    let isAsked = false;
    answerArchive((_, response) => {
      isAsked = true;
      response.end();
    });
    await assertFails(/has \d+ MB free, but 1100000000001 MB are needed/);
    assert.equal(isAsked, false);
  });

  test('an archive with more bytes than announced is refused, and another attempt cannot help', async () => {
    await announce(100_000);
    await assertFails(/more than the announced 100000 bytes/, { isFinal: true });
  });

  test('a revision that is not published yet can be installed later', async () => {
    await assertFails(/has no artifact of 1-26-0 for linux-x64/, { revision: '1-26-0' });
    await publishRevision('1-26-0', folder);
    await assertInstalled('1-26-0');
  });
});
