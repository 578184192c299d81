import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { fakeHost } from '../testing/fake-host.ts';
import { maxBytes, maxQueued, queryQueue } from './query-queue.ts';

test('each turn starts one query, in their order, and a full queue drops queries', async () => {
  const [turns, started]: [(() => void)[], number[]] = [[], []];
  const clock = { ...fakeHost({}).clock, nextTurn: (run: () => void) => void turns.push(run) };
  const { respond } = queryQueue((_, bytes) => Promise.resolve(void started.push(bytes.length)), { clock });
  for (let length = 0; length < maxQueued; length++) void respond('udp', new Uint8Array(length));
  assert.equal(await respond('udp', new Uint8Array(9999)), undefined);
  for (const expected of [[0], [0, 1]]) {
    assert.equal(turns.length, 1);
    turns.shift()?.();
    await settle();
    assert.deepEqual(started, expected);
  }
  while (turns.length > 0) turns.shift()?.();
  await settle();
  assert.equal(started.length, maxQueued);
});

test('large queries are dropped while the unanswered ones use up the limit for bytes', async () => {
  const clock = { ...fakeHost({}).clock, nextTurn: setImmediate };
  const { respond } = queryQueue((_, bytes) => Promise.resolve(bytes), { clock });
  const ask = async (): Promise<boolean> => (await respond('tcp', new Uint8Array(maxBytes / 2))) !== undefined;
  assert.deepEqual(await Promise.all([ask(), ask(), ask()]), [true, true, false]);
  assert.equal(await ask(), true);
});
