// The files of a release, as users get them.
import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import { run } from '../../scripts/release/run.ts';

const top = mkdtempSync(join(tmpdir(), 'fairway-release-'));
const release = join(top, 'first/release');
const read = (...path: readonly string[]): string => readFileSync(join(...path), 'utf8');
before(() => void run(process.execPath, ['scripts/release.ts', join(top, 'first')]));
after(() => rmSync(top, { recursive: true }));

function unpack(archive: string, name: string): string {
  const folder = join(top, name);
  mkdirSync(folder);
  run('tar', ['-xf', archive, '-C', folder]);
  return folder;
}

test('a second release has the same bytes', () => {
  run(process.execPath, ['scripts/release.ts', join(top, 'second')]);
  run('sha256sum', ['--check', 'SHA256SUMS'], release);
  assert.equal(read(top, 'second/release/SHA256SUMS'), read(release, 'SHA256SUMS'));
});

test("the executable labels manifests, also with an alias and with a user's mutator", () => {
  const folder = unpack(join(release, 'fairway-linux-x64.tar.gz'), 'executable');
  writeFileSync(
    join(folder, 'pod.yaml'),
    'apiVersion: v1\nkind: Pod\nmetadata:\n  name: &a web\nspec:\n  hostname: *a\n',
  );
  writeFileSync(
    join(folder, 'team.mjs'),
    `export const mutator = {
      name: 'team', target: 'template', scope: ['/metadata/annotations'],
      applies: () => ({ kind: 'applies', remarks: [] }),
      mutate: () => [{ op: 'add', path: '/metadata/annotations', value: { team: 'shop' } }],
    };`,
  );
  const output = run('./fairway', ['mutate', '--revision', '1-26-0', '--mutator', 'team.mjs', 'pod.yaml'], folder);
  assert.match(output, /istio\.io\/rev: 1-26-0/);
  assert.match(output, /team: shop/);
});

test("Krew's manifest has each platform, with the checksum and the files of its archive", () => {
  const found: string[] = [];
  for (const { selector, uri, sha256, files, bin } of parse(read(release, 'krew.yaml')).spec.platforms) {
    assert.ok(read(release, 'SHA256SUMS').includes(`${sha256}  ${basename(uri)}\n`), uri);
    const names = run('tar', ['-tf', join(release, basename(uri))]).split('\n');
    for (const { from } of files) assert.ok(names.includes(from), `${uri}: ${from}`);
    found.push(`${selector.matchLabels.os}/${selector.matchLabels.arch}/${bin}`);
  }
  assert.deepEqual(found, [
    'linux/amd64/fairway',
    'linux/arm64/fairway',
    'darwin/arm64/fairway',
    'windows/amd64/fairway.exe',
  ]);
});

/** Node runs the bundle only if this text ends with 1. */
const fuse = 'NODE_SEA_FUSE_fce680ab2cc467b6e072b8b5df1996b2:1';

test('the executable for macOS has the bundle, and a signature with the hash of each page', () => {
  const bytes = readFileSync(join(unpack(join(release, 'fairway-darwin-arm64.tar.gz'), 'darwin'), 'fairway'));
  assert.ok(bytes.includes(fuse) && bytes.subarray(0, 4096).includes('__NODE_SEA_BLOB\0NODE_SEA\0'));
  // CS_CodeDirectory in cs_blobs.h of XNU.
  const directory = bytes.subarray(bytes.lastIndexOf(Buffer.from('fade0c02', 'hex')));
  const hashes = directory.subarray(directory.readUInt32BE(16));
  const signed = bytes.subarray(0, directory.readUInt32BE(32));
  const pageBytes = 2 ** directory.readUInt8(39);
  assert.equal(signed.length, bytes.lastIndexOf(Buffer.from('fade0cc0', 'hex')));
  for (let page = 0; page * pageBytes < signed.length; page++) {
    const content = signed.subarray(page * pageBytes, (page + 1) * pageBytes);
    assert.equal(hashes.toString('hex', page * 32, (page + 1) * 32), hash('sha256', content), `page ${page}`);
  }
});

test('the executable for Windows has the bundle, and no invalid signature', () => {
  const bytes = readFileSync(join(unpack(join(release, 'fairway-windows-x64.tar.gz'), 'windows'), 'fairway.exe'));
  assert.ok(bytes.includes(fuse) && bytes.includes('NODE_SEA_BLOB', 0, 'utf16le'));
  assert.equal(bytes.readBigUInt64LE(bytes.readUInt32LE(0x3c) + 168), 0n); // the certificate table of PE32+
});

interface Blob {
  readonly digest: string;
}

test('the image runs with only its own files, without root and without a shell', () => {
  const layout = unpack(join(release, 'fairway-image.tar'), 'layout');
  const pathOf = ({ digest }: Blob): string => join(layout, 'blobs', digest.replace(':', '/'));
  const { manifests } = JSON.parse(read(pathOf(JSON.parse(read(layout, 'index.json')).manifests[0])));
  const { config, layers } = JSON.parse(read(pathOf(manifests[0])));
  const { User: user, Entrypoint: entrypoint } = JSON.parse(read(pathOf(config))).config;
  const root = unpack(pathOf(layers[0]), 'root');
  assert.deepEqual([manifests.length, user, existsSync(join(root, 'bin/sh'))], [2, '65532:65532', false]);
  assert.match(run('chroot', [`--userspec=${user}`, root, ...entrypoint, 'version']), /^fairway \d/);
});

test('the files of the proxy image are where their Dockerfile reads them', () => {
  const folder = unpack(join(release, 'fairway-proxy-files.tar.gz'), 'proxy');
  const [, files = ''] = /^COPY ([\w/]+)/m.exec(read(folder, 'Dockerfile')) ?? [];
  const programs = join(folder, files, 'amd64/usr/local/bin');
  assert.match(run('./fairway-init', ['./pilot-agent', '--help'], programs), /Usage/);
});

test('the Debian package installs the program of its unit, keeps changed settings, and can be removed', () => {
  const root = join(top, 'debian');
  mkdirSync(join(root, 'var/lib/dpkg'), { recursive: true });
  const inRoot = [`--root=${root}`, '--log=/dev/null', '--force-depends,script-chrootless'];
  const install = [...inRoot, '--install', join(release, 'mxagent-amd64.deb')];
  run('dpkg', install);
  const [, program = ''] = /exec (\S+) run/.exec(read(root, 'usr/lib/systemd/system/mxagent.service')) ?? [];
  assert.match(run(join(root, program), ['--help']), /^Usage: mxagent/);
  const [, target] = /^WantedBy=(.*)$/m.exec(read(root, 'usr/lib/systemd/system/mxagent.service')) ?? [];
  const override = read(root, 'usr/lib/systemd/system/istio.service.d/mxagent.conf');
  assert.ok(override.includes(`=!/etc/systemd/system/${target}.wants/mxagent.service\n`), override);
  writeFileSync(join(root, 'etc/mxagent/mxagent.env'), 'MXAGENT_TAG_SOURCE=gce\n');
  run('dpkg', install);
  assert.equal(read(root, 'etc/mxagent/mxagent.env'), 'MXAGENT_TAG_SOURCE=gce\n');
  run('dpkg', [...inRoot, '--purge', 'mxagent']);
  assert.ok(!existsSync(join(root, program)));
});

test('the Debian package for arm64 has a program for that processor', () => {
  const file = join(release, 'mxagent-arm64.deb');
  assert.equal(run('dpkg-deb', ['--field', file, 'Architecture']), 'arm64\n');
  run('dpkg-deb', ['--extract', file, join(top, 'arm64')]);
  assert.equal(readFileSync(join(top, 'arm64/usr/bin/mxagent')).readUInt16LE(18), 0xb7); // e_machine of ELF
});
