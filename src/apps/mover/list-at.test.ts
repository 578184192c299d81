import assert from 'node:assert/strict';
import { test } from 'node:test';
import { largeObjects } from '../shared/testing/large-objects.ts';
import { keptCopies } from './kept-copies.ts';
import { leanPod } from './lean-objects.ts';
import { listAt } from './list-at.ts';

const whole = (object: object): object => object;

test('a usual list takes one request, and a long one is read in short pages', async () => {
  const [usual, long] = [largeObjects(1000, 0), largeObjects(1000, 20)];
  for (const { cluster } of [usual, long]) assert.equal((await listAt(cluster, '/pods', whole)).length, 1000);
  assert.equal(usual.pages.length, 1);
  assert.ok(Math.max(...long.pages) <= 32, String(long.pages));
});

test('a list that would use up the memory fails', async () => {
  keptCopies.limit({ collectGarbage: () => {}, nowMs: () => 0 });
  const { cluster } = largeObjects(1200, 70, { text: 'a'.repeat(60_000) });
  await assert.rejects(listAt(cluster, '/namespaces/big/pods', whole), /namespace big need more than 64 MiB/);
});

test('an object with many values fails a list only if these are kept', async () => {
  const { cluster } = largeObjects(1, 0, { tolerations: Array.from({ length: 2000 }, () => ({})) });
  assert.equal((await listAt(cluster, '/pods', leanPod)).length, 1);
  await assert.rejects(listAt(cluster, '/pods', whole), /a0 needs more than 64 KiB/);
});

test('two lists share the objects that have not changed', async () => {
  const read = (value: string) => {
    const items = ['same', value].map((kept, i) => ({ metadata: { uid: `u${i}` }, kept }));
    const send = () => Promise.resolve({ status: 200, body: { items } });
    return listAt({ send }, '/api/v1/namespaces/shop/services', ({ kept }) => ({ kept }));
  };
  const [first, second] = [await read('a'), await read('b')];
  assert.equal(first[0], second[0]);
  assert.deepEqual([first[1], second[1]], [{ kept: 'a' }, { kept: 'b' }]);
});
