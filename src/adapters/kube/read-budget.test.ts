import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { ReadBudget } from './read-budget.ts';
import { readText } from './read-text.ts';

const chunk = Buffer.alloc(2 ** 16);
const perMiB = 16;

function setUp() {
  const budget = new ReadBudget();
  const state = { chunks: 0, most: 0, ended: [] as string[] };
  async function* answer(chunks: number) {
    for (let i = 0; i < chunks; i++) yield await nextTurn(chunk);
  }
  const read = async (namespace: string, chunks: number, signal = new AbortController().signal) => {
    for await (const _ of budget.limit(answer(chunks), namespace, signal))
      state.most = Math.max(state.most, ++state.chunks);
    state.chunks -= chunks;
    state.ended.push(namespace);
  };
  return { budget, state, answer, read };
}

test('100 answers of 30 MiB need less than 80 MiB, and answers for other namespaces do not wait for all of them', async () => {
  const { state, read } = setUp();
  const many = Array.from({ length: 100 }, () => read('tenant', 30 * perMiB));
  await Promise.race(many);
  await Promise.all([read('short', 2), read('long', 5 * perMiB), ...many]);
  assert.ok(state.most < 80 * perMiB, String(state.most));
  assert.deepEqual(state.ended.slice(0, 2), ['tenant', 'short']);
  assert.ok(state.ended.indexOf('long') <= 4, state.ended.join());
});

test('answers are read at the same time while there is room', async () => {
  const { state, read } = setUp();
  await Promise.all([read('a', 10 * perMiB), read('a', 10 * perMiB), read('b', perMiB)]);
  assert.deepEqual([state.ended, state.most], [['b', 'a', 'a'], 20 * perMiB - 1]);
});

test('an answer that is too long or has timed out passes its turn on', async () => {
  const { budget, answer, read } = setUp();
  const tooLong = readText(budget.limit(answer(50 * perMiB), 'a', new AbortController().signal), 40 * 2 ** 20);
  const all = await Promise.allSettled([tooLong, read('b', 50 * perMiB, AbortSignal.abort()), read('c', 50 * perMiB)]);
  assert.deepEqual(
    all.map(({ status }) => status),
    ['rejected', 'rejected', 'fulfilled'],
  );
});

test('an answer that waits for a stalled one ends at its own time-out', async () => {
  const { budget, answer, read } = setUp();
  const stalled = budget.limit(answer(50 * perMiB), 'a', new AbortController().signal)[Symbol.asyncIterator]();
  for (let i = 0; i < 40 * perMiB; i++) await stalled.next();
  const timeout = new AbortController();
  const [ended, later] = [read('b', perMiB, timeout.signal), read('c', perMiB)];
  for (let i = 0; i < 10; i++) await nextTurn();
  timeout.abort();
  await assert.rejects(ended);
  await stalled.return?.();
  await later;
});
