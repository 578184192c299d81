import assert from 'node:assert/strict';
import { EventEmitter } from 'node:events';
import type { IncomingMessage } from 'node:http';
import { test } from 'node:test';
import { FairQueue } from './fair-queue.ts';
import { inTurn } from './in-turn.ts';
import { createMetrics } from './metrics.ts';

test('a request leaves the queue when its connection closes', async () => {
  const timers: (() => void)[] = [];
  const queue = new FairQueue(100, { nowMs: () => 0, after: (_, run) => void timers.push(run) });
  const request = { socket: new EventEmitter() } as IncomingMessage;
  let runs = 0;
  const waiting = inTurn(request, '{}', { queue, metrics: createMetrics() }, () => ++runs);
  request.socket.emit('close');
  for (const run of timers) run();
  assert.deepEqual([await waiting, runs], [undefined, 0]);
});
