import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { test } from 'node:test';
import type { PeerCertificate } from 'node:tls';
import { newAuthority } from '../../../test/xds/authority.ts';
import { goTrust } from './go-trust.ts';

const names = ['*.storage.test', 'web*.shop.test', 'istiod.test'].map((value) => ({ type: 'dns', value }) as const);
const { cert } = await (await newAuthority()).issue(...names, { type: 'ip', value: '192.0.2.1' });
const peer = { raw: new X509Certificate(cert).raw } as PeerCertificate;

const rows: readonly (readonly [name: string, isAccepted: boolean])[] = [
  ['ISTIOD.test.', true],
  ['wasm_modules.storage.test', true],
  ['192.0.2.1', true],
  ['192.0.2.2', false],
  ['storage.test', false],
  ['a.b.storage.test', false],
  ['web1.shop.test', false],
];
for (const [name, isAccepted] of rows)
  test(`the certificate is ${isAccepted ? 'valid' : 'not valid'} for ${name}`, () =>
    assert.equal(goTrust(name).checkServerIdentity?.(name, peer) === undefined, isAccepted));
