import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { Host } from '../../../ports/host.ts';
import { keepEntry } from './register.ts';
import type { Running } from './running.ts';

for (const [what, isDraining, expected] of [
  ['once in a long drain, and then only after the draining one has opened a stream', true, [0, 2, 2, 4, 4]],
  ['only after a joining one has opened its second stream', false, [0, 0, 0, 2, 2]],
] as const)
  test(`the serving proxy registers again ${what}`, async () => {
    const state = { nowMs: 0, streams: 1, registrations: 0 };
    const fetch = async ({ path }: { readonly path: string }) => {
      if (path === '/reconnect') state.registrations++;
      return { kind: 'answer', status: 200, body: new TextEncoder().encode(`total: ${state.streams}`) };
    };
    const clock = { nowMs: () => state.nowMs, after: (_: number, run: () => void) => run() };
    const host = { clock, net: { fetch } } as unknown as Host;
    const other = { slot: 0, isDraining } as Running;
    const counts = [];
    for (const [nowMs, streams] of [
      [0, 1],
      [5000, 1],
      [6000, 2],
      [10_000, 2],
      [15_000, 2],
    ]) {
      Object.assign(state, { nowMs, streams });
      keepEntry(host, other, () => [{ slot: 1 } as Running]);
      await nextTurn();
      counts.push(state.registrations);
    }
    assert.deepEqual(counts, expected);
  });
