import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ClusterState } from './cluster-state.ts';
import { machinesInUse, withReportedMachines } from './reported-machines.ts';

const row = (revision: string, count: number) => ({ namespace: 'shop', workload: 'WorkloadGroup/vm', revision, count });

for (const [machines, expected] of [
  [[row('new', 3)], [row('new', 2), row('old', 1)]],
  [[row('new', 1)], [row('old', 1)]],
  [[row('old', 2)], [row('old', 2)]],
] as const)
  test(`a running update from old, in a group with ${JSON.stringify(machines)}`, () => {
    const mover = { seenAt: '1970-01-01T00:00:00Z', unregistered: [], updating: [row('old', 1)] };
    const cluster = { inventory: { machines }, mover } as unknown as ClusterState;
    assert.deepEqual(withReportedMachines(cluster, 0).inventory.machines, expected);
  });

test('a running update does not hide another revision of its group', () => {
  const mover = { seenAt: '1970-01-01T00:00:00Z', unregistered: [], updating: [row('b', 1), row('a', 1)] };
  const cluster = { inventory: { machines: [row('a', 1), row('new', 1)] }, mover } as unknown as ClusterState;
  assert.deepEqual(machinesInUse(cluster, 0), [row('a', 1), row('new', 1), row('b', 1)]);
});
