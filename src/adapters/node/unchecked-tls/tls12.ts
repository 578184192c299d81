// The handshake of TLS 1.2 with ECDHE, after the ServerHello. Sources: RFC 5246, RFC 7627 and RFC 8422.
import { type ClientHello, keyFor, messageType, type ServerHello, type Suite, vector } from './hello.ts';
import { type Key, type Records, recordType } from './records.ts';
import { hmac } from './tls13.ts';

export async function finishTls12(records: Records, client: ClientHello, server: ServerHello): Promise<void> {
  const { suite } = server;
  const messages = await records.readMessages(messageType.serverHelloDone);
  const exchange = messages.get(messageType.serverKeyExchange) ?? Buffer.alloc(4);
  const key = keyFor(client, exchange.readUInt16BE(1));
  const shared = key.computeSecret(exchange.subarray(4, 4 + exchange.readUInt8(3)));
  if (messages.has(messageType.certificateRequest)) records.writeMessage(messageType.certificate, vector(3));
  records.writeMessage(messageType.clientKeyExchange, vector(1, key.getPublicKey()));
  const master = server.hasExtendedMasterSecret
    ? prf(suite, shared, ['extended master secret', records.transcript(suite)], 48)
    : prf(suite, shared, ['master secret', client.random, server.random], 48);
  const block = prf(suite, master, ['key expansion', server.random, client.random], 2 * suite.keyBytes + 8);
  records.write(recordType.changeCipherSpec, Buffer.of(1));
  records.writeKey = keyIn(suite, block, 0);
  records.nextReadKey = keyIn(suite, block, 1);
  records.writeMessage(messageType.finished, prf(suite, master, ['client finished', records.transcript(suite)], 12));
  await records.readMessages(messageType.finished);
}

/** The block has the keys of the client (0) and the server (1), then the beginnings of their nonces. */
function keyIn({ cipher, keyBytes }: Suite, block: Buffer, side: 0 | 1): Key {
  const key = block.subarray(side * keyBytes).subarray(0, keyBytes);
  return { cipher, key, iv: block.subarray(2 * keyBytes + 4 * side).subarray(0, 4), records: 0n };
}

function prf(suite: Suite, secret: Buffer, [label, ...seeds]: readonly [string, ...Buffer[]], length: number): Buffer {
  const seed = Buffer.concat([Buffer.from(label), ...seeds]);
  let output: Buffer = Buffer.of();
  for (let link = hmac(suite, secret, seed); output.length < length; link = hmac(suite, secret, link))
    output = Buffer.concat([output, hmac(suite, secret, Buffer.concat([link, seed]))]);
  return output.subarray(0, length);
}
