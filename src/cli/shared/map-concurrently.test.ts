import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { mapConcurrently } from './map-concurrently.ts';

const items = Array.from({ length: 30 }, (_, i) => i);

test('a slow item delays no other, and the results keep their order', async () => {
  const last = Promise.withResolvers<void>();
  const work = async (item: number): Promise<number> => {
    if (item === 29) last.resolve();
    await (item === 0 ? last.promise : nextTurn());
    return item;
  };
  assert.deepEqual(await mapConcurrently(items, work), items);
});

test('ten items run at a time, and none begins after a failure', async () => {
  let begun = 0;
  const work = () => (begun++ === 0 ? Promise.reject(new Error('first')) : nextTurn());
  await assert.rejects(mapConcurrently(items, work), /first/);
  await nextTurn();
  assert.equal(begun, 10);
});
