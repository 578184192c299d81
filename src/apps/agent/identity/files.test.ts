// Certificate files in virtual time: read when they are needed and when they change, and never while only one of a pair
// is new.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { logTo } from '../log.ts';
import { fakeHost } from '../testing/fake-host.ts';
import { fakeCertificate } from '../testing/fake-keys.ts';
import { type FileSecrets, watchFiles } from './files.ts';

type Fake = ReturnType<typeof fakeHost>;

function watching(files: Readonly<Record<string, string>>): {
  readonly host: Fake;
  readonly secrets: FileSecrets;
  readonly changes: () => number;
} {
  const host = fakeHost({ files });
  const log = logTo(host, { json: false, level: 'info' });
  let changes = 0;
  const secrets = watchFiles({ host, log, debounceMs: 100, changed: () => changes++ });
  return { host, secrets, changes: () => changes };
}

const pairFiles = { chain: '/c.pem', key: '/k.pem' };
const first = { '/c.pem': fakeCertificate('1', 1e13), '/k.pem': '1' };
const second = { '/c.pem': fakeCertificate('2', 1e13), '/k.pem': '2' };

function write(host: Fake, files: Readonly<Record<string, string>>): void {
  for (const [path, text] of Object.entries(files)) host.written.set(path, text);
}

test('a pair is read at the first request, and again when its files change', async () => {
  const { host, secrets, changes } = watching(first);
  assert.deepEqual(secrets.pair(pairFiles), { kind: 'pair', chain: first['/c.pem'], key: '1' });
  await host.advance(5000);
  assert.equal(changes(), 0);
  write(host, second);
  await host.advance(1100);
  assert.deepEqual(secrets.pair(pairFiles), { kind: 'pair', chain: second['/c.pem'], key: '2' });
  assert.equal(changes(), 1);
});

test('while only one file of a pair is new, the previous pair is served', async () => {
  const { host, secrets, changes } = watching(first);
  secrets.pair(pairFiles);
  write(host, { '/k.pem': '2' });
  await host.advance(3000);
  assert.deepEqual(secrets.pair(pairFiles), { kind: 'pair', chain: first['/c.pem'], key: '1' });
  assert.equal(host.lines.filter((line) => line.includes('cannot be used')).length, 1, host.lines.join('\n'));
  host.written.delete('/c.pem');
  await host.advance(3000);
  assert.equal(changes(), 0);
  write(host, second);
  await host.advance(1100);
  assert.equal(changes(), 1);
});

test('a file that is created later is read', async () => {
  const { host, secrets, changes } = watching({});
  assert.equal(secrets.roots('/r.pem'), undefined);
  await host.advance(5000);
  write(host, { '/r.pem': `# roots\n${fakeCertificate('a', 1)}` });
  await host.advance(1100);
  assert.deepEqual(secrets.roots('/r.pem'), { kind: 'roots', pem: fakeCertificate('a', 1), crlFile: undefined });
  assert.equal(changes(), 1);
});

test('unreadable certificates are left out of a file of roots, and a file without readable ones is not used', () => {
  const bad = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
  const { secrets } = watching({ '/r.pem': `${bad}${fakeCertificate('a', 1)}`, '/bad.pem': bad });
  assert.deepEqual(secrets.roots('/r.pem'), { kind: 'roots', pem: fakeCertificate('a', 1), crlFile: undefined });
  assert.equal(secrets.roots('/bad.pem'), undefined);
});

test('files are not read after the stop', async () => {
  const { host, secrets, changes } = watching(first);
  secrets.pair(pairFiles);
  secrets.stop();
  write(host, second);
  await host.advance(5000);
  assert.equal(changes(), 0);
});

test('files with equal roots share one result', () => {
  const { secrets } = watching({ '/a.pem': first['/c.pem'], '//a.pem': first['/c.pem'] });
  assert.equal(secrets.roots('/a.pem') ?? assert.fail(), secrets.roots('//a.pem'));
});

test("many named files take turns, and the workload's own are polled every second", async () => {
  const { host, secrets } = watching(first);
  const paths = Array.from({ length: 1000 }, (_, i) => `/tenant/${i}.pem`);
  const countRead = (): number => paths.filter((path) => secrets.roots(path, path) !== undefined).length;
  assert.equal(countRead(), 0);
  secrets.pair(pairFiles);
  await host.advance(60_000);
  write(host, { ...second, ...Object.fromEntries(paths.map((path) => [path, fakeCertificate('a', 1)])) });
  while (countRead() === 0) await host.advance(50);
  assert.deepEqual([countRead(), secrets.pair(pairFiles)], [50, { kind: 'pair', chain: second['/c.pem'], key: '2' }]);
  await host.advance(3000);
  assert.equal(countRead(), 1000);
});

/** The tenant's files are large, and each read of one blocks for 20 ms. */
function slowFiles(count: number, stamp?: () => string) {
  const paths = Array.from({ length: count }, (_, i) => `/tenant/${i}.pem`);
  const fake = fakeHost({ files: { ...first, ...Object.fromEntries(paths.map((path) => [path, first['/c.pem']])) } });
  let blockedMs = 0;
  const read = (path: string, maxBytes = 0) => {
    if (path.startsWith('/tenant/') && maxBytes < 2_000_000) return undefined;
    if (path.startsWith('/tenant/')) blockedMs += 20;
    return fake.files.read(path);
  };
  const clock = { ...fake.clock, nowMs: () => fake.clock.nowMs() + blockedMs };
  const host = { ...fake, clock, files: { ...fake.files, read, stamp: stamp ?? fake.files.stamp } };
  const secrets = watchFiles({ host, log: () => {}, debounceMs: 100, changed: () => {} });
  const countRead = (): number => paths.filter((path) => secrets.roots(path, path) !== undefined).length;
  return { advance: fake.advance, secrets, countRead, blockedMs: () => blockedMs };
}

test('large named files are read in a share of the time, and small ones at once', async () => {
  const { advance, secrets, countRead, blockedMs } = slowFiles(100);
  assert.deepEqual([countRead(), secrets.pair(pairFiles, 'named')?.kind], [11, 'pair']);
  await advance(4000);
  assert.ok(blockedMs() < 1500, `${blockedMs()}`);
  await advance(60_000);
  assert.equal(countRead(), 100);
});

test('large files that always change take turns', async () => {
  let changes = 0;
  const { advance, countRead } = slowFiles(30, () => `${changes++}`);
  assert.ok(countRead() < 30);
  await advance(10_000);
  assert.equal(countRead(), 30);
});
