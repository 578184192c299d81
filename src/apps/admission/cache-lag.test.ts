import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchedTypes } from '../../core/rollout/reach/index.ts';
import type { Follower } from '../../ports/cluster.ts';
import { cacheLag } from './cache-lag.ts';

function lagOf(...keys: readonly string[]) {
  const lag = cacheLag(new Map(keys.map((key) => [key, { isBehind: () => true } as Follower])), () => 3_600_000);
  for (const type of watchedTypes) lag.add(type);
  return lag;
}

test('only a lag of Services can hide a Service, and only a new one', () => {
  const { mayLackServices } = lagOf('services.');
  assert.deepEqual([mayLackServices(3_500_000), mayLackServices(0)], [true, false]);
  assert.equal(lagOf('deployments.apps').mayLackServices(3_500_000), false);
});

const [deployments, sets, revisions] = ['deployments.apps', 'replicasets.apps', 'controllerrevisions.apps'];
const owner = (kind: string, atMs?: number, group = 'apps') => ({
  group,
  kind,
  namespace: 'shop',
  name: 'web',
  uid: kind,
  createdMs: 0,
  ...(atMs !== undefined && { stamp: { atMs } }),
});
const stamped = [owner('ReplicaSet', 1), owner('Deployment', 1)];
const unstamped = [owner('ReplicaSet'), owner('Deployment')];

for (const [what, keys, chain, newestRolloutMs, expected] of [
  ['a stamped Deployment', [deployments], stamped, 0, undefined],
  ['a stamped Deployment', [sets, revisions], stamped, 5, undefined],
  ['a stamped Deployment', [deployments, sets], stamped, 0, true],
  ['a stamped Deployment that was rolled back', [deployments], stamped, 5, true],
  ['a Deployment with another stamp', [deployments], [owner('ReplicaSet', 2), owner('Deployment', 1)], 0, true],
  ['a Deployment without a stamp', [sets], unstamped, 0, true],
  ['a Deployment without a stamp', [deployments], unstamped, 0, true],
  ['a Deployment without a stamp', [revisions], unstamped, 0, undefined],
  ['a Deployment whose stamp is ahead', [sets], [owner('ReplicaSet', 9e9), owner('Deployment', 9e9)], 0, true],
  ['a StatefulSet without a stamp', [revisions], [owner('StatefulSet')], 0, true],
  ['a stamped StatefulSet', [revisions], [owner('StatefulSet', 1)], 0, undefined],
  ['a stamped StatefulSet', ['statefulsets.apps'], [owner('StatefulSet', 1)], 0, true],
  ['a ReplicationController', [revisions], [owner('ReplicationController', undefined, '')], 0, undefined],
] as const)
  test(`a lag of ${keys.join(' and ')} ${expected ? 'can' : 'cannot'} hide a deploy of ${what}`, () => {
    assert.equal(lagOf(...keys).mark({ chain, newestRolloutMs, end: { kind: 'top' } }).isBehind, expected);
  });
