import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followFailedMoves } from './follow-failed-moves.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const resource = 'meshes/default';
const stops = [
  { namespace: 'shop', name: 'web', because: 'move-failed' },
  { namespace: 'shop', name: 'api', because: 'move-refused' },
  { namespace: 'bank', name: 'db', because: 'move-failed' },
];

function start() {
  const cluster = fakeCluster();
  const failedIn = followFailedMoves(cluster.follow);
  const status = { observedGeneration: 1, mover: { stops } };
  const put = (generation: number, paused: boolean): void =>
    cluster.put(resource, { metadata: { uid: 'mesh', generation }, spec: { paused }, status });
  put(1, false);
  return { cluster, put, names: () => failedIn('shop').map(({ name }) => name) };
}

test('a failure counts until the Mesh is resumed, and a refusal never', () => {
  const { put, names } = start();
  assert.deepEqual(names(), ['web']);
  put(2, true);
  assert.deepEqual(names(), ['web']);
  put(3, false);
  assert.deepEqual(names(), []);
});

test('failures end with their Mesh, but not with an earlier one', () => {
  const { cluster, names } = start();
  cluster.remove(resource, 'earlier');
  assert.deepEqual(names(), ['web']);
  cluster.remove(resource, 'mesh');
  assert.deepEqual(names(), []);
});
