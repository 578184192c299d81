// The record layer of TLS: splits and encrypts what is sent, and decrypts and joins what arrives. Sources: RFC 8446 section 5, and RFC 5288.
import { createCipheriv, createDecipheriv, createHash } from 'node:crypto';
import type { Socket } from 'node:net';
import { type Suite, vector, words } from './hello.ts';

export const recordType = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 } as const;

/** The key of one direction. `iv` has 12 bytes with TLS 1.3, and 4 with TLS 1.2. */
export interface Key {
  readonly cipher: Suite['cipher'];
  readonly key: Buffer;
  readonly iv: Buffer;
  records: bigint;
}

interface Content {
  readonly type: number;
  readonly bytes: Buffer;
}

const tagBytes = 16;
const maxRecordBytes = 2 ** 14;
const maxHandshakeBytes = 2 ** 18;

export class Records {
  readKey: Key | undefined;
  /** With TLS 1.2, it replaces `readKey` when the server announces that. */
  nextReadKey: Key | undefined;
  writeKey: Key | undefined;
  readonly #socket: Socket;
  readonly #chunks: AsyncIterator<Buffer>;
  #unread: Buffer = Buffer.of();
  /** All handshake messages. Those up to `#done` were sent or read. */
  #handshake: Buffer = Buffer.of();
  #done = 0;

  constructor(socket: Socket) {
    this.#socket = socket;
    this.#chunks = socket[Symbol.asyncIterator]();
  }

  write(type: number, bytes: Buffer): void {
    for (let at = 0; at < bytes.length; at += maxRecordBytes) {
      const part = { type, bytes: bytes.subarray(at, at + maxRecordBytes) };
      const sent = this.writeKey === undefined ? part : encrypt(this.writeKey, part);
      this.#socket.write(Buffer.concat([headerOf(sent.type, sent.bytes.length), sent.bytes]));
    }
  }

  /** The next record of this type; undefined at the end of the connection. @throws for an alert, or a damaged record */
  async read(wanted: number): Promise<Buffer | undefined> {
    for (;;) {
      const header = await this.#take(5);
      const body = header && (await this.#take(header.readUInt16BE(3)));
      if (header === undefined || body === undefined) return undefined;
      const record = { type: header.readUInt8(0), bytes: body };
      const isChange = record.type === recordType.changeCipherSpec;
      if (isChange) this.readKey ??= this.nextReadKey;
      const { type, bytes } = isChange || this.readKey === undefined ? record : decrypt(this.readKey, record);
      if (type === wanted) return bytes;
      if (type === recordType.alert && bytes[1] === 0) return undefined;
      if (type === recordType.alert) throw new Error(`the server sent the TLS alert ${bytes[1]}`);
    }
  }

  writeMessage(type: number, body: Buffer): void {
    const message = Buffer.concat([Buffer.of(type), vector(3, body)]);
    this.#handshake = Buffer.concat([this.#handshake.subarray(0, this.#done), message]);
    this.#done = this.#handshake.length;
    this.write(recordType.handshake, message);
  }

  /** Reads handshake messages up to one of the type `last`. Returns their bodies by type. */
  async readMessages(last: number): Promise<ReadonlyMap<number, Buffer>> {
    const found = new Map<number, Buffer>();
    while (!found.has(last)) {
      const header = await this.#takeHandshake(4);
      found.set(header.readUInt8(0), await this.#takeHandshake(header.readUIntBE(1, 3)));
    }
    return found;
  }

  /** The hash of the handshake messages so far. */
  transcript({ hash }: Suite): Buffer {
    return createHash(hash).update(this.#handshake.subarray(0, this.#done)).digest();
  }

  async #takeHandshake(count: number): Promise<Buffer> {
    if (this.#done + count > maxHandshakeBytes) throw new Error('the TLS handshake is too long');
    while (this.#handshake.length < this.#done + count) {
      const bytes = await this.read(recordType.handshake);
      if (bytes === undefined) throw new Error('the server closed the connection');
      this.#handshake = Buffer.concat([this.#handshake, bytes]);
    }
    this.#done += count;
    return this.#handshake.subarray(this.#done - count, this.#done);
  }

  async #take(count: number): Promise<Buffer | undefined> {
    while (this.#unread.length < count) {
      const { done, value } = await this.#chunks.next();
      if (done === true) return undefined;
      this.#unread = Buffer.concat([this.#unread, value]);
    }
    const taken = this.#unread.subarray(0, count);
    this.#unread = this.#unread.subarray(count);
    return taken;
  }
}

function headerOf(type: number, length: number): Buffer {
  return Buffer.concat([Buffer.of(type), words(0x303, length)]);
}

/** The number of the next record, in 8 bytes. */
function nextNumber(key: Key): Buffer {
  const number = Buffer.alloc(8);
  number.writeBigUInt64BE(key.records++);
  return number;
}

function nonceOf({ iv }: Key, number: Buffer): Uint8Array {
  return iv.length === 4 ? Buffer.concat([iv, number]) : iv.map((byte, i) => byte ^ (number[i - 4] ?? 0));
}

/** TLS 1.3 encrypts the type too. TLS 1.2 sends the end of the nonce before the text. */
function encrypt(key: Key, { type, bytes }: Content): Content {
  const number = nextNumber(key);
  const is12 = key.iv.length === 4;
  const plain = is12 ? bytes : Buffer.concat([bytes, Buffer.of(type)]);
  const cipher = createCipheriv(key.cipher, key.key, nonceOf(key, number));
  cipher.setAAD(
    is12 ? Buffer.concat([number, headerOf(type, plain.length)]) : headerOf(recordType.data, plain.length + tagBytes),
  );
  const parts = [cipher.update(plain), cipher.final(), cipher.getAuthTag()];
  return { type: is12 ? type : recordType.data, bytes: Buffer.concat(is12 ? [number, ...parts] : parts) };
}

function decrypt(key: Key, { type, bytes }: Content): Content {
  const number = nextNumber(key);
  const is12 = key.iv.length === 4;
  const text = bytes.subarray(is12 ? 8 : 0, -tagBytes);
  const nonce = nonceOf(key, is12 ? bytes.subarray(0, 8) : number);
  const cipher = createDecipheriv(key.cipher, key.key, nonce, { authTagLength: tagBytes });
  cipher.setAAD(is12 ? Buffer.concat([number, headerOf(type, text.length)]) : headerOf(type, bytes.length));
  cipher.setAuthTag(bytes.subarray(-tagBytes));
  const plain = Buffer.concat([cipher.update(text), cipher.final()]);
  if (is12) return { type, bytes: plain };
  const end = plain.findLastIndex((byte) => byte !== 0);
  return { type: plain.readUInt8(end), bytes: plain.subarray(0, end) };
}
