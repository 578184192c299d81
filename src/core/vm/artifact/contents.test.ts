import assert from 'node:assert/strict';
import { test } from 'node:test';
import { contentProblems, type SourceFile } from './contents.ts';
import { artifactAt, artifactPath } from './layout.ts';
import { formatArtifactManifest, parseArtifactManifest } from './manifest.ts';

const text = (content: string, isExecutable = false): SourceFile => ({ isExecutable, start: Buffer.from(content) });
const elf = (processor: number): SourceFile => {
  const start = Buffer.alloc(64);
  start.write('\x7fELF');
  start.writeUInt16LE(processor, 18);
  return { isExecutable: true, start };
};
const complete: Readonly<Record<string, SourceFile>> = {
  envoy: elf(0x3e),
  agent: elf(0x3e),
  'start.sh': text('#!/bin/sh\n', true),
  'intercept.sh': text('#!/bin/sh\n', true),
  'bootstrap.json': text('{}'),
  'root-cert.pem': text('# comment\n-----BEGIN CERTIFICATE-----\n'),
  'discovery-address': text('istiod.example.com:15012\n'),
};

const rows: readonly (readonly [title: string, change: Readonly<Record<string, SourceFile>>, problem: RegExp])[] = [
  ['an empty file', { 'bootstrap.json': text('') }, /^in\/bootstrap.json: the file is empty$/],
  ['a script that cannot run', { 'start.sh': text('#!/bin/sh\n') }, /^in\/start.sh: the file is not executable$/],
  ['a script with CRLF', { 'start.sh': { ...text('#!/bin/sh\r\n'), isExecutable: true } }, /line ends of Windows$/],
  ['an address with CRLF', { 'discovery-address': text('istiod:15012\r\n') }, /line ends of Windows$/],
  ['a program of another platform', { envoy: elf(0xb7) }, /^in\/envoy: the program is not for linux-x64$/],
  ['a version with a prefix', { 'istio-version': text('v1.25.2\n') }, /^in\/istio-version: .* no version of Istio$/],
  ['a certificate in another format', { 'root-cert.pem': text('MII') }, /no PEM certificate$/],
  [
    'an address without a port',
    { 'discovery-address': text('istiod') },
    /^in\/discovery-address: the file has no address$/,
  ],
];

function problemsOf(files: Readonly<Record<string, SourceFile>>): readonly string[] {
  return contentProblems(new Map(Object.entries(files)), { folder: 'in', platform: 'linux-x64' }).map(
    ({ file, message }) => `${file}: ${message}`,
  );
}

test('a complete folder has no problems', () => {
  assert.deepEqual(problemsOf(complete), []);
  assert.deepEqual(problemsOf({ ...complete, 'istio-version': text('1.25.2-distroless\n') }), []);
});

test('each missing file is reported', () => {
  assert.deepEqual(
    problemsOf({}),
    Object.keys(complete).map((name) => `in/${name}: the file is missing`),
  );
});

for (const [title, change, problem] of rows)
  test(`${title} is reported`, () => {
    const problems = problemsOf({ ...complete, ...change });
    assert.equal(problems.length, 1);
    assert.match(problems[0] ?? '', problem);
  });

test('a manifest can be read again, and an invalid one is not accepted', () => {
  const manifest = { revision: '1-25-2', platform: 'linux-arm64', discoveryAddress: 'istiod:15012' } as const;
  assert.deepEqual(parseArtifactManifest(formatArtifactManifest(manifest)), manifest);
  for (const [key, value] of Object.entries({ revision: '../x', platform: 'constructor', discoveryAddress: 'istiod' }))
    assert.equal(parseArtifactManifest(JSON.stringify({ ...manifest, [key]: value })), undefined, key);
  assert.equal(parseArtifactManifest('x'), undefined);
});

test('the path of an artifact says what it is for', () => {
  const artifact = { revision: '1-25-2', platform: 'linux-x64' } as const;
  assert.equal(artifactPath(artifact), '1-25-2/linux-x64.tar.zst');
  assert.deepEqual(artifactAt(artifactPath(artifact)), artifact);
  assert.equal(artifactAt('1-25-2/windows.tar.zst'), undefined);
});
