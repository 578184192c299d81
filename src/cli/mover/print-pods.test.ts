import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet } from '../../core/rollout/fleet/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import type { Io } from '../shared/io.ts';
import { printPods } from './print-pods.ts';

test('a failed read affects only the row of its workload', async () => {
  const send = ({ path }: ClusterRequest) =>
    path.includes('/tenant/')
      ? Promise.reject(new TransientError('too large'))
      : Promise.resolve({ status: 404, body: {} });
  const move = { kind: 'Pod', name: 'p', pods: new Map([['u', 'p']]), from: 'a', to: 'b', reason: 'held' };
  const context = {
    cluster: { send },
    readRules: () => ({ fleet: defaultFleet }),
    readPending: () => Promise.resolve(['tenant', 'web'].map((namespace) => ({ namespace, ...move }))),
  };
  let output = '';
  const io = { nowMs: () => 0, stdout: { write: (text: string) => (output += text) } };
  await printPods(context as unknown as Parameters<typeof printPods>[0], io as unknown as Io);
  assert.match(output, /tenant\/Pod\/p .* later: too large\n.*web\/Pod\/p .* none: it has ended\n/);
});
