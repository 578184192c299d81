import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startEvents } from './events.ts';

const quiet = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

test('invented names cannot make the server write Events without a limit', async () => {
  let nowMs = 0;
  const written: string[] = [];
  const send = ({ path }: { readonly path: string }) => {
    written.push(path);
    return Promise.resolve({ status: 201, body: {} });
  };
  const events = startEvents({ cluster: { send }, nowMs: () => nowMs, instance: 'a', log: quiet });
  const warn = (from: number, count: number): void => {
    for (let i = from; i < from + count; i++)
      events.warn({ namespace: 'shop', kind: 'Rollout', name: `invented-${i}`, reason: 'OwnerUnknown', message: '' });
  };
  warn(0, 90);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(written.length, 25);
  nowMs = 60_000;
  warn(90, 90);
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(written.length, 31);
});

test('a warning with another message is written too', async () => {
  let count = 0;
  const send = () => Promise.resolve({ status: 201, body: { count: ++count } });
  const events = startEvents({ cluster: { send }, nowMs: () => 0, instance: 'a', log: quiet });
  for (const message of ['a', 'a', 'b'])
    events.warn({ namespace: 'shop', kind: 'Job', name: 'x', reason: 'Age', message });
  await new Promise((resolve) => setImmediate(resolve));
  assert.equal(count, 2);
});
