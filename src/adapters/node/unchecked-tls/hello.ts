// The ClientHello, and what the server chooses in its ServerHello. Sources: RFC 8446 section 4, and RFC 5246 section 7.4.
import { createECDH, type ECDH, randomBytes } from 'node:crypto';

export interface Suite {
  readonly cipher: 'aes-128-gcm' | 'aes-256-gcm';
  readonly keyBytes: number;
  readonly hash: 'sha256' | 'sha384';
}

const aes128: Suite = { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' };
const aes256: Suite = { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' };
/** Two each of TLS 1.3, ECDHE-ECDSA and ECDHE-RSA. */
const suites: ReadonlyMap<number, Suite> = new Map([
  ...[0x1301, 0xc02b, 0xc02f].map((id) => [id, aes128] as const),
  ...[0x1302, 0xc02c, 0xc030].map((id) => [id, aes256] as const),
]);
const curves = [
  [23, 'prime256v1'],
  [24, 'secp384r1'],
] as const;
/** ECDSA, EdDSA, RSA-PSS and PKCS #1. The signature is not checked, so all are accepted. */
const signatures = [0x403, 0x503, 0x603, 0x807, 0x808, 0x804, 0x805, 0x806, 0x809, 0x401, 0x501, 0x601];
const extension = {
  groups: 10,
  points: 11,
  signatures: 13,
  masterSecret: 23,
  versions: 43,
  keyShare: 51,
  renegotiation: 0xff01,
};

/** Types of handshake messages. */
export const messageType = {
  clientHello: 1,
  serverHello: 2,
  certificate: 11,
  serverKeyExchange: 12,
  certificateRequest: 13,
  serverHelloDone: 14,
  clientKeyExchange: 16,
  finished: 20,
} as const;

/** Numbers of 16 bits each. */
export function words(...values: readonly number[]): Buffer {
  return Buffer.from(values.flatMap((value) => [value >> 8, value & 255]));
}

/** The parts, after their length in `size` bytes. */
export function vector(size: number, ...parts: readonly Uint8Array[]): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(size), ...parts]);
  bytes.writeUIntBE(bytes.length - size, 0, size);
  return bytes;
}

export interface ClientHello {
  readonly body: Buffer;
  readonly random: Buffer;
  /** By the number of their curve. */
  readonly keys: ReadonlyMap<number, ECDH>;
}

/** It has a key for each curve, so that no server asks for a second ClientHello. */
export function clientHello(): ClientHello {
  const random = randomBytes(32);
  const keys = new Map(curves.map(([id, name]) => [id, createECDH(name)]));
  const shares = [...keys].flatMap(([id, key]) => [words(id), vector(2, key.generateKeys())]);
  const extensions = [
    [extension.groups, vector(2, words(...keys.keys()))],
    [extension.points, vector(1, Buffer.of(0))],
    [extension.signatures, vector(2, words(...signatures))],
    [extension.masterSecret, Buffer.of()],
    [extension.versions, vector(1, words(0x304, 0x303))],
    [extension.keyShare, vector(2, ...shares)],
    [extension.renegotiation, vector(1)],
  ] as const;
  const listed = vector(2, ...extensions.flatMap(([id, bytes]) => [words(id), vector(2, bytes)]));
  const offered = vector(2, words(...suites.keys()));
  return {
    body: Buffer.concat([words(0x303), random, vector(1), offered, vector(1, Buffer.of(0)), listed]),
    random,
    keys,
  };
}

export interface ServerHello {
  readonly random: Buffer;
  readonly suite: Suite;
  /** The curve, the length and the key. Undefined with TLS 1.2. */
  readonly keyShare: Buffer | undefined;
  /** RFC 7627. */
  readonly hasExtendedMasterSecret: boolean;
}

/** @throws if the message is too short, or has a cipher suite that was not offered */
export function readServerHello(body: Buffer): ServerHello {
  const suiteAt = 35 + body.readUInt8(34);
  const suite = suites.get(body.readUInt16BE(suiteAt));
  if (suite === undefined) throw new Error('the server chose an unknown cipher suite');
  const found = new Map<number, Buffer>();
  for (let at = suiteAt + 5; at < body.length; at += 4 + body.readUInt16BE(at + 2))
    found.set(body.readUInt16BE(at), body.subarray(at + 4, at + 4 + body.readUInt16BE(at + 2)));
  const [keyShare, hasExtendedMasterSecret] = [found.get(extension.keyShare), found.has(extension.masterSecret)];
  return { random: body.subarray(2, 34), suite, keyShare, hasExtendedMasterSecret };
}

/** @throws if the curve was not offered */
export function keyFor({ keys }: ClientHello, curve: number): ECDH {
  const key = keys.get(curve);
  if (key === undefined) throw new Error('the server chose an unknown curve');
  return key;
}
