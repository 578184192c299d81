import assert from 'node:assert/strict';
import { test } from 'node:test';
import { unregisteredMachines, updatingMachines } from './counted.ts';
import { type Machine, tagKeys } from './machine.ts';

function machine(revision: string, more: Partial<Machine> = {}, cluster = 'eu'): Machine {
  const tags = { [tagKeys.group]: 'shop/web', [tagKeys.cluster]: cluster, [tagKeys.revision]: revision };
  return { id: 'i-1', zone: 'a', address: '', tags, isHealthy: false, isUnregistered: true, ...more };
}

test('machines without an entry are counted by the revision that serves, and those that have to move come first', () => {
  const failed = machine('new', { report: { isIdle: true, serving: 'old' } });
  const others = [machine(''), machine('old', { isUnregistered: false }), machine('old', {}, '')];
  assert.deepEqual(
    unregisteredMachines([machine('new'), machine('old'), failed, ...others], { targetOf: () => 'new' }),
    [
      { namespace: 'shop', workload: 'WorkloadGroup/web', revision: 'old', count: 2 },
      { namespace: 'shop', workload: 'WorkloadGroup/web', revision: 'new', count: 1 },
    ],
  );
});

for (const [previous, expected] of [
  ['old', 'old'],
  ['', undefined],
] as const)
  test(`a silent machine that is updated counts as ${expected}`, () => {
    const tags = { ...machine('new').tags, [tagKeys.updating]: '2026-01-01T00:00:00Z', [tagKeys.previous]: previous };
    const rows = unregisteredMachines([machine('new', { tags })], { targetOf: () => 'new' });
    assert.deepEqual(
      rows.map(({ revision }) => revision),
      [expected],
    );
  });

test('a rollback counts for the revision that it leaves, from the pass that begins it', () => {
  const tags = { ...machine('old').tags, [tagKeys.updating]: '2026-01-01T00:00:00Z rollback', [tagKeys.previous]: '' };
  const draining = machine('old', { tags, report: { isIdle: false, serving: 'new', joined: 'old' } });
  const [beginning, waiting] = [machine('new', { id: 'i-2' }), machine('new', { id: 'i-3' })];
  const changes = [{ kind: 'begin', machine: beginning, tags }] as const;
  assert.deepEqual(updatingMachines([draining, beginning, waiting], changes, { targetOf: () => 'old' }), [
    { namespace: 'shop', workload: 'WorkloadGroup/web', revision: 'new', count: 2 },
  ]);
});

test('an update that continues after a revert counts for both revisions', () => {
  const tags = { ...machine('new').tags, [tagKeys.updating]: '2026-01-01T00:00:00Z' };
  const downloading = machine('new', { tags, report: { isIdle: false, serving: 'old' } });
  const rows = updatingMachines([downloading], [], { targetOf: () => 'old' });
  assert.deepEqual(
    rows.map(({ revision }) => revision),
    ['new', 'old'],
  );
});

test('a machine whose group has no valid name is not counted, because the Mesh has a limited size', () => {
  const tags = { ...machine('old').tags, [tagKeys.group]: `shop/${'a'.repeat(254)}` };
  assert.deepEqual(unregisteredMachines([machine('old', { tags })], { targetOf: () => 'new' }), []);
});

test('a rollback whose mxagent does not answer counts with an unknown revision', () => {
  const tags = { ...machine('old').tags, [tagKeys.updating]: '2026-01-01T00:00:00Z rollback' };
  const rows = updatingMachines([machine('old', { tags })], [], { targetOf: () => 'old' });
  assert.deepEqual(
    rows.map(({ revision }) => revision),
    [undefined],
  );
});
