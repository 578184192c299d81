import assert from 'node:assert/strict';
import { test } from 'node:test';
import { textCache } from './text-cache.ts';

const hashText = (text: string): number => Number(/\d+/.exec(text)?.[0] ?? 0) + 1;

test('a value is stored when its text is set for the second time', () => {
  const cache = textCache<number>(16, hashText);
  cache.set('a', 1);
  assert.equal(cache.get('a'), undefined);
  cache.set('a', 2);
  assert.equal(cache.get('a'), 2);
  assert.equal(cache.get('b'), undefined);
});

test('texts with equal hashes are kept apart', () => {
  const cache = textCache<number>(16, hashText);
  for (const _twice of [1, 2]) cache.set('Aa', 1);
  assert.equal(cache.get('BB'), undefined);
  cache.set('BB', 2);
  assert.deepEqual([cache.get('BB'), cache.get('Aa')], [2, undefined]);
});

test('the least recently used entry is removed', () => {
  const cache = textCache<number>(16, hashText);
  for (let i = 0; i < 100; i++) {
    for (const _twice of [1, 2]) cache.set(`text ${i}`, i);
    cache.get('text 0');
  }
  const cached = Array.from({ length: 100 }, (_, i) => cache.get(`text ${i}`)).filter((each) => each !== undefined);
  assert.equal(cached.length, 16);
  assert.deepEqual([cached[0], cached.at(-1)], [0, 99]);
});
