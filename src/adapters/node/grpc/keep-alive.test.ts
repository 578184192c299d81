import assert from 'node:assert/strict';
import { test } from 'node:test';
import { keepAlive } from './keep-alive.ts';

/** A session that answers the first pings and, as Node's, throws after it was destroyed. */
function sessionThatAnswers(first: number) {
  const calls: string[] = [];
  let close = (): void => undefined;
  const session = {
    destroyed: false,
    ping: (answered: () => void) => {
      if (session.destroyed) throw new Error('The session has been destroyed');
      if (calls.push('ping') <= first) answered();
      return true;
    },
    on: (_: 'close', heard: () => void) => {
      close = heard;
    },
  };
  const lose = (reason: string): void => {
    calls.push(reason);
    session.destroyed = true;
  };
  return { session, lose, said: calls, close: () => close() };
}

test('a ping without an answer closes the connection, and no further ping is sent before the `close` event', ({
  mock,
}) => {
  mock.timers.enable({ apis: ['setInterval', 'setTimeout'] });
  const aSecond = (): void => Array.from({ length: 100 }).forEach(() => mock.timers.tick(10));
  const { session, lose, said, close } = sessionThatAnswers(2);
  keepAlive(session, { everyMs: 100, timeoutMs: 50 }, lose, { count: 0 });
  aSecond();
  assert.deepEqual(said, ['ping', 'ping', 'ping', 'no answer to a ping within 50 ms']);
  close();
  session.destroyed = false;
  aSecond();
  assert.equal(said.length, 4);
});

test('a connection stays while data arrive, although the answers to its pings are late', ({ mock }) => {
  mock.timers.enable({ apis: ['setInterval', 'setTimeout'] });
  const { session, lose } = sessionThatAnswers(0);
  const received = { count: 0 };
  keepAlive(session, { everyMs: 100, timeoutMs: 50 }, lose, received);
  for (; received.count < 50; received.count++) mock.timers.tick(10);
  assert.equal(session.destroyed, false);
  for (let step = 0; step < 20; step++) mock.timers.tick(10);
  assert.equal(session.destroyed, true);
});
