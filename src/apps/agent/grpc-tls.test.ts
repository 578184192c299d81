// TLS settings from certificate files, also while a writer has replaced only some of them.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { tlsFrom } from './grpc-tls.ts';
import { fakeHost } from './testing/fake-host.ts';
import { fakeCertificate } from './testing/fake-keys.ts';

const nowMs = 1_000_000_000_000;
const root = fakeCertificate('root', nowMs);
const chain = fakeCertificate('1', nowMs + 1);
const broken = '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n';
const options = { serverName: 'istiod', rootFile: '/r', clientFiles: { chain: '/c', key: '/k' } };

const allFiles = { '/r': root, '/c': chain, '/k': '1' };
const withoutClient = { roots: root, serverName: 'istiod' };
for (const [what, files, expected] of [
  ['all files', allFiles, { ...withoutClient, client: { chain, key: '1' } }],
  ['no key', { '/r': root, '/c': chain }, withoutClient],
  ['an expired certificate', { ...allFiles, '/c': fakeCertificate('1', nowMs) }, withoutClient],
  [
    'an expired certificate with another key',
    { ...allFiles, '/c': fakeCertificate('1', nowMs), '/k': '2' },
    withoutClient,
  ],
  [
    'the key of the next certificate',
    { ...allFiles, '/k': '2' },
    /^\/c and \/k cannot be used: the private key does not match/,
  ],
  ['half a certificate', { ...allFiles, '/c': chain.slice(0, 30) }, withoutClient],
  ['empty files', { ...allFiles, '/c': '', '/k': '' }, withoutClient],
  ['half a key', { ...allFiles, '/k': '' }, /^\/c and \/k cannot be used/],
  ['no root', { '/c': chain, '/k': '1' }, /^the root is missing: \/r$/],
  ['half a root', { ...allFiles, '/r': root.slice(0, 40) }, /^no certificate can be read in the root: \/r$/],
  ['an empty root', { ...allFiles, '/r': '' }, /^no certificate can be read/],
  ['one root of two', { '/r': `${broken}${root}` }, withoutClient],
] as const) {
  test(`${what}: ${expected instanceof RegExp ? 'a problem' : 'client' in expected ? 'a client certificate' : 'no client certificate'}`, () => {
    const tls = tlsFrom(options, fakeHost({ files }));
    if (expected instanceof RegExp) assert.match(typeof tls === 'string' ? tls : '', expected);
    else assert.deepEqual(tls, expected);
  });
}

test('without files the roots of the operating system are used', () => {
  assert.deepEqual(tlsFrom({ serverName: 'a', rootFile: undefined, clientFiles: undefined }, fakeHost()), {
    roots: undefined,
    serverName: 'a',
  });
});
