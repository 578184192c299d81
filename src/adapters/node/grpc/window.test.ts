// Go's gRPC raises the window of open streams with SETTINGS when large messages arrive. Bun 1.4 missed that, and stopped sending.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { test } from 'node:test';
import { nodeGrpc } from './index.ts';

const frameType = { data: 0, settings: 4, windowUpdate: 8 };
const prefaceBytes = 24;
const firstWindow = 65_535;

/** A frame whose payload ends with a number of 32 bits. */
function frame(type: number, stream: number, value: number, before: readonly number[] = []): Buffer {
  const bytes = Buffer.of(0, 0, before.length + 4, type, 0, 0, 0, 0, stream, ...before, 0, 0, 0, 0);
  bytes.writeUInt32BE(value, bytes.length - 4);
  return bytes;
}

const initialWindow = (bytes: number): Buffer => frame(frameType.settings, 0, bytes, [0, 4]);

/** Yields the number of bytes in all DATA frames so far. */
async function* dataBytes(socket: Socket): AsyncGenerator<number> {
  let [all, at, sum] = [Buffer.of(), prefaceBytes, 0];
  for await (const chunk of socket) {
    all = Buffer.concat([all, chunk as Buffer]);
    for (; at + 9 <= all.length; at += 9 + all.readUIntBE(at, 3))
      if (all[at + 3] === frameType.data) yield (sum += all.readUIntBE(at, 3));
  }
}

test('a larger initial window adds to what a stream was granted before', { timeout: 30_000 }, async (t) => {
  const server = createServer().listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const at = { kind: 'tcp', host: '127.0.0.1', port: (server.address() as AddressInfo).port } as const;
  const channel = nodeGrpc.connect({ at, tls: undefined, connectTimeoutMs: 20_000 });
  t.after(channel.close);
  void channel.open('/a').send(new Uint8Array(1e6));
  const [socket] = (await once(server, 'connection')) as [Socket];
  socket.write(Buffer.concat([initialWindow(firstWindow), frame(frameType.windowUpdate, 0, 1e6)]));
  let sent = 0;
  for await (sent of dataBytes(socket)) {
    if (sent === firstWindow) socket.write(frame(frameType.windowUpdate, 1, 100_000));
    if (sent === firstWindow + 100_000) socket.write(initialWindow(100_000));
    if (sent >= 200_000) break;
  }
  assert.equal(sent, 200_000);
});
