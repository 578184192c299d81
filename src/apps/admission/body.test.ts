import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { PassThrough } from 'node:stream';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { parseBody, readBody } from './body.ts';
import type { MemoryBudget } from './memory-budget.ts';

const withLabels = (count: number) =>
  JSON.stringify(Object.fromEntries(Array.from({ length: count }, (_, i) => [`label-${i}`, 'x'])));

test('a body with too many fields is rejected before it is parsed, because parsing it would delay all reviews', () => {
  assert.equal(parseBody(withLabels(40_000), false).kind, 'value');
  assert.equal(parseBody(withLabels(60_000), false).kind, 'rejected');
});

test('a body is freed after it is read, even if its request stays open', async () => {
  const request = Object.assign(new PassThrough().end('{}'), { headers: { 'content-type': 'application/json' } });
  const memory = { open: () => {}, add: () => {}, release: () => {} } as unknown as MemoryBudget;
  const body = await readBody(request as unknown as IncomingMessage, memory).then((read) => new WeakRef(read));
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  assert.deepEqual([body.deref(), request.readableEnded], [undefined, true]);
});
