import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterState } from './cluster-state.ts';
import { withReportedMachines } from './reported-machines.ts';

const row = (revision: string, count: number) => ({ namespace: 'shop', workload: 'WorkloadGroup/vm', revision, count });

for (const [machines, expected] of [
  [[row('new', 1)], [row('new', 1), row('old', 1)]],
  [
    [row('older', 1), row('new', 1)],
    [row('older', 1), row('new', 1), row('old', 1)],
  ],
  [[row('old', 2)], [row('old', 2)]],
] as const)
  test(`a running update from old, in a group with ${JSON.stringify(machines)}`, () => {
    const mover = { seenAt: '1970-01-01T00:00:00Z', unregistered: [], updating: [row('old', 1)] };
    const cluster = { inventory: { machines }, mover } as unknown as ClusterState;
    assert.deepEqual(withReportedMachines(cluster, 0).inventory.machines, expected);
  });
