// Keys and certificates as readable texts, for tests: a key is a number, and a certificate has the number of its key
// and its expiry.
import { sha256Hex } from '../../../core/std/sha256.ts';
import { encodeUtf8 } from '../../../core/std/utf8.ts';
import type { HostKeys } from '../../../ports/keys.ts';

export function fakeKeys(): HostKeys {
  let count = 0;
  return {
    make: (kind) => {
      const key = String(++count);
      return Promise.resolve({ kind, pem: key, publicKey: Uint8Array.of(count), sign: () => new Uint8Array(0) });
    },
    certificate: (pem) => {
      const until = / until (\d+)/.exec(pem)?.[1];
      return until === undefined ? undefined : { expiresMs: Number(until) };
    },
    pairProblem: (chain, key) =>
      chain.includes(`of ${key} until`) ? undefined : 'the private key does not match the certificate',
    fingerprint: (pem) => sha256Hex(encodeUtf8(pem)),
  };
}

/** Expires at `untilMs` of the wall clock. */
export function fakeCertificate(key: string, untilMs: number): string {
  return `-----BEGIN CERTIFICATE-----\nof ${key} until ${untilMs}\n-----END CERTIFICATE-----\n`;
}
