// The handshake of TLS 1.3 after the ServerHello. Source: RFC 8446, sections 4.4 and 7.
import { createHash, createHmac } from 'node:crypto';
import { type ClientHello, keyFor, messageType, type Suite, vector, words } from './hello.ts';
import type { Key, Records } from './records.ts';

export async function finishTls13(
  records: Records,
  client: ClientHello,
  suite: Suite,
  keyShare: Buffer,
): Promise<void> {
  const empty = createHash(suite.hash).digest();
  const zeros = Buffer.alloc(empty.length);
  const next = (secret: Buffer, input: Buffer): Buffer =>
    hmac(suite, expand(suite, secret, 'derived', { context: empty }), input);
  const traffic = (secret: Buffer, label: string): Buffer =>
    expand(suite, secret, label, { context: records.transcript(suite) });
  const shared = keyFor(client, keyShare.readUInt16BE(0)).computeSecret(keyShare.subarray(4));
  const handshake = next(hmac(suite, zeros, zeros), shared);
  const own = traffic(handshake, 'c hs traffic');
  records.writeKey = keyOf(suite, own);
  records.readKey = keyOf(suite, traffic(handshake, 's hs traffic'));
  const messages = await records.readMessages(messageType.finished);
  const master = next(handshake, zeros);
  const writeKey = keyOf(suite, traffic(master, 'c ap traffic'));
  records.readKey = keyOf(suite, traffic(master, 's ap traffic'));
  if (messages.has(messageType.certificateRequest)) records.writeMessage(messageType.certificate, Buffer.alloc(4));
  records.writeMessage(messageType.finished, hmac(suite, expand(suite, own, 'finished'), records.transcript(suite)));
  records.writeKey = writeKey;
}

function keyOf(suite: Suite, secret: Buffer): Key {
  const key = expand(suite, secret, 'key', { length: suite.keyBytes });
  return { cipher: suite.cipher, key, iv: expand(suite, secret, 'iv', { length: 12 }), records: 0n };
}

/** HKDF-Expand-Label, for at most the length of one hash. */
function expand(
  suite: Suite,
  secret: Buffer,
  label: string,
  { context = Buffer.of(), length = secret.length }: { readonly context?: Buffer; readonly length?: number } = {},
): Buffer {
  const info = [words(length), vector(1, Buffer.from(`tls13 ${label}`)), vector(1, context), Buffer.of(1)];
  return hmac(suite, secret, Buffer.concat(info)).subarray(0, length);
}

export function hmac({ hash }: Suite, key: Buffer, bytes: Buffer): Buffer {
  return createHmac(hash, key).update(bytes).digest();
}
