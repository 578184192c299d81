import assert from 'node:assert/strict';
import { test } from 'node:test';
import { watchedTypes } from '../../core/rollout/reach/index.ts';
import type { Follower } from '../../ports/cluster.ts';
import { cacheLag } from './cache-lag.ts';

function lagOf(key: string) {
  const lag = cacheLag(new Map([[key, { isBehind: () => true } as Follower]]), () => 3_600_000);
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
