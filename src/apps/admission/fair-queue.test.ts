import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, FairQueue } from './fair-queue.ts';

/** Each review is `ADDRESS NAMESPACE MILLISECONDS`. It needs as many bytes. Returns the positions of the reviews in the order in which they ran; negative if they were cut. */
function orderOf(reviews: readonly string[], cancelled?: number): readonly number[] {
  const [order, timers] = [[] as number[], [] as (() => void)[]];
  let nowMs = 0;
  const queue = new FairQueue(300, {
    nowMs: () => nowMs,
    after: (ms, run) => void timers.push(() => void (nowMs += ms), run),
  });
  for (const [i, review] of reviews.entries()) {
    const [address = '', namespace = '', ms] = review.split(' ');
    const run = (): void => {
      nowMs += Number(ms);
      order.push(i);
    };
    const cancel = queue.add({ address, namespace }, { bytes: Number(ms), run, cut: () => order.push(-i) });
    if (i === cancelled) cancel();
  }
  for (const run of timers) run();
  return order;
}

for (const [what, reviews, expected] of [
  ['a client that sends large reviews', ['pod a 100', 'pod b 100', 'api c 1', 'api c 1', 'api c 1'], [2, 0, 3, 4, 1]],
  ['a tenant that creates large pods', ['api a 100', 'api a 100', 'api b 1', 'api b 1'], [2, 0, 3, 1]],
  ['large reviews of many namespaces', ['api a 90', 'api b 90', 'api c 90', 'api d 1'], [3, 0, 1, 2]],
  ['a client that names the namespace of another', ['pod a 100', 'api a 1', 'api b 1', 'pod a 1'], [1, 3, 2, 0]],
] as const)
  test(`other reviews do not wait for ${what}`, () => assert.deepEqual(orderOf(reviews), expected));

test('a cancelled review does not run', () => assert.deepEqual(orderOf(['a a 1', 'a a 1', 'a a 1'], 1), [0, 2]));

test('the client that needs the most memory loses a review, also if another one is older or larger', () =>
  assert.deepEqual(orderOf(['api a 120', 'pod a 100', 'pod a 90']), [-1, 2, 0]));

for (const [what, late] of [
  ['address', { address: 'pod', namespace: 'a' }],
  ['tenant', { address: 'api', namespace: 'b' }],
] as const)
  test(`an idle ${what} does not get all turns until it has used as much time as a busy one`, () => {
    const [order, timers] = [[] as string[], [] as (() => void)[]];
    let nowMs = 0;
    const queue = new FairQueue(300, { nowMs: () => nowMs, after: (_, run) => void timers.push(run) });
    const add = (name: string, client: Client, count: number): void => {
      const run = (): void => void (nowMs = 90 * order.push(name));
      for (let i = 0; i < count; i++) queue.add(client, { bytes: 1, run, cut: assert.fail });
    };
    add('busy', { address: 'api', namespace: 'a' }, 12);
    while (order.length < 10) timers.shift()?.();
    add('late', late, 3);
    for (const run of timers) run();
    assert.ok(order.slice(10, 13).includes('busy'), order.join());
  });

test('after a heavy review, tenants with heavy reviews wait for as long, and others do not', () => {
  const [starts, timers] = [[] as string[], [] as (() => void)[]];
  let nowMs = 0;
  const after = (ms: number, run: () => void): void => void timers.push(() => void (nowMs += ms), run);
  const queue = new FairQueue(300, { nowMs: () => nowMs, after });
  const add = (namespace: string, ms: number): void => {
    const run = (): void => {
      starts.push(`${namespace} ${nowMs}`);
      nowMs += ms;
    };
    queue.add({ address: 'api', namespace }, { bytes: 1, run, cut: assert.fail });
  };
  add('heavy', 500);
  add('heavy', 500);
  // Two turns for the first review, and two for each of 20 pauses.
  for (let turn = 0; turn < 42; turn++) timers.shift()?.();
  add('light', 10);
  for (const run of timers) run();
  assert.deepEqual(starts, ['heavy 0', 'light 710', 'heavy 1000']);
});
