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

for (const [kind, expected] of [
  ['StatefulSet', true],
  ['ReplicaSet', undefined],
] as const)
  test(`a lag of ControllerRevisions ${expected ? 'affects' : 'does not affect'} the pods of a ${kind}`, () => {
    const chain = [{ group: 'apps', kind, namespace: 'shop', name: 'db', uid: 'db', createdMs: 0 }];
    assert.equal(lagOf('controllerrevisions.apps').mark({ chain, end: { kind: 'top' } }).isBehind, expected);
  });

test('only a lag of Services can hide a Service, and only a new one', () => {
  const { mayLackServices } = lagOf('services.');
  assert.deepEqual([mayLackServices(3_500_000), mayLackServices(0)], [true, false]);
  assert.equal(lagOf('deployments.apps').mayLackServices(3_500_000), false);
});

for (const [keys, setMs, expected] of [
  [['deployments.apps'], 1, undefined],
  [['replicasets.apps'], 1, undefined],
  [['deployments.apps'], 0, true],
  [['deployments.apps', 'replicasets.apps'], 1, true],
] as const)
  test(`a lag of ${keys.join(' and ')} ${expected ? 'can' : 'cannot'} hide a deploy if the stamps ${setMs === 1 ? 'agree' : 'differ'}`, () => {
    const owner = { group: 'apps', namespace: 'shop', name: 'web', uid: 'web', createdMs: 0 };
    const chain = [
      { ...owner, kind: 'ReplicaSet', stamp: { atMs: setMs } },
      { ...owner, kind: 'Deployment', stamp: { atMs: 1 } },
    ];
    assert.equal(lagOf(...keys).mark({ chain, end: { kind: 'top' } }).isBehind, expected);
  });
