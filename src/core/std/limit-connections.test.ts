import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { type AddressInfo, connect, type Socket } from 'node:net';
import { test } from 'node:test';
import { limitConnections } from './limit-connections.ts';

test('the connection closes that has sent no request for longest', async () => {
  const server = createServer((_, response) => response.end('ok'));
  let cuts = 0;
  limitConnections(server, 2, () => cuts++);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const open = async (): Promise<Socket> => {
    const socket = connect((server.address() as AddressInfo).port, '127.0.0.1');
    await Promise.all([once(socket, 'connect'), once(server, 'connection')]);
    return socket.on('error', () => {});
  };
  const request = async (socket: Socket): Promise<void> => {
    socket.write('GET / HTTP/1.1\r\nhost: x\r\n\r\n');
    await once(socket, 'data');
  };
  const [busy, idle] = [await open(), await open()];
  await request(busy);
  const closed = once(idle, 'close');
  const third = await open();
  await closed;
  await Promise.all([busy, third].map(request));
  assert.equal(cuts, 1);
  server.closeAllConnections();
  server.close();
});

test('the address with the most connections loses one, although another has an older one', async () => {
  const server = createServer();
  limitConnections(server, 2);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const accepted: Socket[] = [];
  for (const localAddress of ['127.0.0.1', '127.0.0.2', '127.0.0.2', '127.0.0.2']) {
    connect({ host: '127.0.0.1', port: (server.address() as AddressInfo).port, localAddress }).on('error', () => {});
    accepted.push(...((await once(server, 'connection')) as [Socket]));
  }
  assert.deepEqual(
    accepted.map(({ destroyed }) => destroyed),
    [false, true, true, false],
  );
  server.close().closeAllConnections();
});
