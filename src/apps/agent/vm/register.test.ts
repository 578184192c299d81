import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Host } from '../../../ports/host.ts';
import { keepEntry } from './register.ts';
import type { Running } from './running.ts';

test('the serving proxy registers again once in a long drain, and then only after the draining one has opened a stream', async () => {
  const state = { nowMs: 0, streams: 1, registrations: 0 };
  const fetch = async ({ path }: { readonly path: string }) => {
    if (path === '/reconnect') state.registrations++;
    return { kind: 'answer', status: 200, body: new TextEncoder().encode(`total: ${state.streams}`) };
  };
  const clock = { nowMs: () => state.nowMs, after: (_: number, run: () => void) => run() };
  const host = { clock, net: { fetch } } as unknown as Host;
  const draining = { slot: 0 } as Running;
  const counts = [];
  for (const [nowMs, streams] of [
    [0, 1],
    [10_000, 1],
    [11_000, 2],
    [20_000, 2],
    [30_000, 2],
  ]) {
    Object.assign(state, { nowMs, streams });
    keepEntry(host, draining, { hasEnded: false, serving: () => [{ slot: 1 } as Running] });
    await nextTurn();
    counts.push(state.registrations);
  }
  assert.deepEqual(counts, [0, 2, 2, 4, 4]);
});
