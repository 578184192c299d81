import assert from 'node:assert/strict';
import { test } from 'node:test';
import { largeObjects } from '../shared/testing/large-objects.ts';
import { listAt } from './list-at.ts';

test('a usual list takes one request, and a long one is read in short pages', async () => {
  const [usual, long] = [largeObjects(1000, 0), largeObjects(1000, 20)];
  for (const { cluster } of [usual, long]) assert.equal((await listAt(cluster, '/pods')).length, 1000);
  assert.equal(usual.pages.length, 1);
  assert.ok(Math.max(...long.pages) <= 32, String(long.pages));
});

test('a list that would use up the memory fails', () =>
  assert.rejects(listAt(largeObjects(70, 70, { text: 'a'.repeat(2 ** 20) }).cluster, '/pods'), /more than 64 MiB/));
