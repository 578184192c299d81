import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { test } from 'node:test';
import { delayFloods } from './delay-floods.ts';

test('only the requests of another pod with very many connections wait', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const [server, answered] = [new EventEmitter() as Server, [] as unknown[]];
  const handle = delayFloods(server, ({ socket }) => void answered.push(socket.remoteAddress));
  for (const [remoteAddress, count] of [
    ['10.0.0.2', 200],
    ['::ffff:127.0.0.1', 200],
    ['10.0.0.1', 100],
  ] as const) {
    const sockets = Array.from({ length: count }, () => Object.assign(new EventEmitter(), { remoteAddress }));
    for (const socket of sockets) server.emit('connection', socket);
    handle({ socket: sockets[0] } as IncomingMessage, new EventEmitter() as ServerResponse);
  }
  t.mock.timers.tick(5000);
  assert.deepEqual(answered, ['::ffff:127.0.0.1', '10.0.0.1', '10.0.0.2']);
});
