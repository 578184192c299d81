import assert from 'node:assert/strict';
import { Socket } from 'node:net';
import { test } from 'node:test';
import { firstRequestOf } from './first-request.ts';

const head = 'GET / HTTP/1.1\r\n\r\n';

/** What the server gets; undefined if the connection closes. */
function passedOf(pieces: readonly string[]): string | undefined {
  const socket = new Socket();
  const passed = firstRequestOf(socket);
  for (const piece of pieces) socket.emit('data', Buffer.from(piece));
  const text = passed.destroyed ? undefined : String(passed.read());
  passed.destroy();
  return text;
}

test('only the first headers pass, wherever the input is split', () => {
  const text = head + head;
  for (let at = 1; at < text.length; at++) assert.equal(passedOf([text.slice(0, at), text.slice(at)]), head);
  assert.equal(passedOf(head.split('')), head);
});

test('headers that arrive byte by byte close the connection', () => {
  assert.equal(passedOf(`GET /${'a'.repeat(40)}`.split('')), undefined);
});
