import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Machine, type TagChange, tagKeys } from '../../../core/vm/updates/index.ts';
import { writeAll } from './write-tags.ts';

function change(id: string, updating: string, facts: Partial<Machine> = {}): TagChange {
  const machine = { id, zone: '', address: id, tags: {}, isHealthy: true, ...facts };
  return { kind: 'begin', machine, tags: { [tagKeys.updating]: `2027-01-01T00:00:00Z${updating}` } };
}

test('unhealthy machines and rollbacks get their tags before upgrades', async () => {
  const order: string[] = [];
  const cloud = { list: () => Promise.resolve([]), setTags: async (id: string) => void order.push(id) };
  const log = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };
  const changes = [
    change('rejected', ' rollback', { rejection: 1 }),
    change('upgrade', ''),
    change('rollback', ' rollback'),
    { ...change('retry', ''), kind: 'retry' as const },
    change('unhealthy', ' unhealthy', { isHealthy: false }),
  ];
  const writing = {
    rejected: new Set<string>(),
    leadership: new AbortController().signal,
    observedMs: 0,
    isOutdated: async () => false,
  };
  await writeAll(changes, { cloud, log, nowMs: () => 0, sleep: () => Promise.resolve() }, writing);
  assert.deepEqual(order, ['unhealthy', 'rollback', 'retry', 'upgrade', 'rejected']);
});
