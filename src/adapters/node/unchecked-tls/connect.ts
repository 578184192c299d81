// Encrypts a connection without a look at the server's certificate.
import type { Socket } from 'node:net';
import { Duplex } from 'node:stream';
import { clientHello, messageType, readServerHello } from './hello.ts';
import { Records, recordType } from './records.ts';
import { finishTls12 } from './tls12.ts';
import { finishTls13 } from './tls13.ts';

/** The caller limits the time, and destroys `socket` at the end. Rejects if the handshake fails. */
export async function uncheckedTls(socket: Socket): Promise<Duplex> {
  const records = new Records(socket);
  const client = clientHello();
  records.writeMessage(messageType.clientHello, client.body);
  const messages = await records.readMessages(messageType.serverHello);
  const server = readServerHello(messages.get(messageType.serverHello) ?? Buffer.of());
  if (server.keyShare === undefined) await finishTls12(records, client, server);
  else await finishTls13(records, client, server.suite, server.keyShare);
  return streamOf(records);
}

function streamOf(records: Records): Duplex {
  const read = (): void => {
    records.read(recordType.data).then(
      (bytes) => (bytes?.length === 0 ? read() : void stream.push(bytes ?? null)),
      (error: Error) => stream.destroy(error),
    );
  };
  const write = (bytes: Buffer, _encoding: string, done: () => void): void => {
    records.write(recordType.data, bytes);
    done();
  };
  const stream = new Duplex({ read, write, allowHalfOpen: false });
  return stream;
}
