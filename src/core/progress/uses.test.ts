import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defaultFleet as fleet } from '../rollout/fleet/index.ts';
import type { InventoryWorkload } from '../rollout/inventory/index.ts';
import { parseRollouts } from '../rollout/spec/index.ts';
import { type ClusterState, type Stop, usesOf } from './index.ts';

const [older, newer] = ['1-25-2', '1-26-0'];
const lastJobs = new Map([['shop/CronJob/sum', older]]);

function remedy(given: Partial<InventoryWorkload>, more: Partial<ClusterState> = {}): string {
  const rollouts = parseRollouts(`production: {${newer}: 100}`, { fleet });
  assert.ok(rollouts.kind === 'valid');
  const inventory = {
    revisions: new Map([older, newer].map((name) => [name, {}])),
    namespaces: [],
    workloads: [{ namespace: 'shop', kind: 'Deployment', name: 'a', pods: 1, outsideMesh: false, ...given }],
  };
  return (
    usesOf(
      older,
      [{ name: '', inventory, rollouts: rollouts.value, fleet, holds: new Map(), lastJobs, ...more }],
      0,
    ).at(-1)?.remedy ?? ''
  );
}

for (const [workload, expected] of [
  [{ kind: 'Deployment' }, /kubectl rollout restart/],
  [{ kind: 'Deployment', stuck: 'paused' }, /^kubectl rollout resume, then .*kubectl rollout restart/],
  [{ kind: 'StatefulSet', stuck: 'on-delete' }, /^delete the pods one by one/],
  [{ kind: 'StatefulSet', stuck: 'partition' }, /partition to 0, then /],
  [{ kind: 'ReplicaSet' }, /^delete the pods one by one/],
  [{ kind: 'ReplicationController' }, /^delete the pods one by one/],
  [{ kind: 'Job' }, /after the Job has ended/],
  [{ kind: 'CronJob' }, /after the Job has ended/],
  [{ kind: 'Pod' }, /^recreate the pod/],
] as const)
  test(`the remedy for moved pods of ${JSON.stringify(workload)} replaces them`, () => {
    assert.match(remedy({ ...workload, running: { [newer]: 1 }, renewing: { [older]: 1 } }), expected);
  });

test('the remedy for held pods is the end of the hold', () => {
  const holds = new Map([['shop', { namespace: 'shop', revision: older, untilMs: 1, because: '' }]]);
  assert.match(remedy({ running: { [older]: 1 } }, { holds }), /fairway hold release -n shop$/);
});

test('after a failed move, the remedy is not to move or replace the pods', () => {
  const stop = { namespace: 'shop', kind: 'Deployment', name: 'a', message: '', remedy: '' };
  const after = (because: Stop['because'], to = newer) =>
    remedy(
      { running: { [older]: 1 } },
      { mover: { seenAt: '', isPaused: false, waves: [], stops: [{ ...stop, because, to }] } },
    );
  assert.match(after('move-failed'), /^its move has failed/);
  assert.match(after('move-failed', '1-27-0'), /^fairway move/);
  assert.match(after('move-refused'), /^fairway move/);
});

test('the remedy is `fairway mutate` only in namespaces that it changes', () => {
  assert.match(remedy({ revision: older }), /fairway mutate/);
  assert.match(remedy({ revision: older, namespace: 'istio-system' }), /^change the label istio.io\/rev .* yourself/);
});

test('a CronJob uses the revision of its last Job if Krispr chooses its revision', () => {
  assert.match(remedy({ kind: 'CronJob', name: 'sum' }), /next Job/);
  assert.equal(remedy({ kind: 'CronJob', name: 'sum', revision: newer, injected: newer }), '');
});

test('a template does not request a revision whose name is now the tag of another one', () => {
  const workloads = [
    { namespace: 'shop', kind: 'Deployment', name: 'a', pods: 1, outsideMesh: false, revision: older },
  ];
  const inventory = { revisions: new Map([[newer, { tags: [older] }]]), namespaces: [], workloads };
  assert.equal(remedy({}, { inventory }), '');
});
