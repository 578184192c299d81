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

/** An agent whose Envoy uses the pair and `inUse`. It has also asked for 1,000 files of a tenant. */
function crowded(inUse: readonly string[]) {
  const fake = fakeHost({ files: first });
  const polled: string[] = [];
  const stamp = (path: string): string | undefined => {
    polled.push(path);
    return fake.files.stamp(path);
  };
  const host = { ...fake, files: { ...fake.files, stamp } };
  const changed = (): void => {
    secrets.pair(pairFiles);
    for (const path of inUse) secrets.roots(path);
  };
  const secrets = watchFiles({ host, log: logTo(host, { json: false, level: 'error' }), debounceMs: 100, changed });
  changed();
  for (const path of tenantFiles) secrets.roots(path);
  return { fake, secrets, polled };
}

const tenantFiles = Array.from({ length: 1000 }, (_, i) => `/tenant/${i}.pem`);

test('many unused files are no longer polled, and a pair in use keeps its last valid content', async () => {
  const { fake, secrets, polled } = crowded([]);
  write(fake, { '/k.pem': '2' });
  await fake.advance(60_000);
  polled.length = 0;
  await fake.advance(1000);
  assert.deepEqual(polled, ['/c.pem', '/k.pem']);
  assert.deepEqual(secrets.pair(pairFiles), { kind: 'pair', chain: first['/c.pem'], key: '1' });
});

test('many files in use are polled in turn, and the first ones every second', async () => {
  const { fake, secrets, polled } = crowded(tenantFiles);
  await fake.advance(60_000);
  polled.length = 0;
  await fake.advance(1000);
  assert.ok(polled.length <= 51, `${polled.length} files were polled`);
  write(fake, { ...second, '/tenant/999.pem': fakeCertificate('a', 1) });
  await fake.advance(1100);
  assert.deepEqual(secrets.pair(pairFiles), { kind: 'pair', chain: second['/c.pem'], key: '2' });
  await fake.advance(41_000);
  assert.equal(secrets.roots('/tenant/999.pem')?.kind, 'roots');
});
