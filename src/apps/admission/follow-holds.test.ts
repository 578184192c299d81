import assert from 'node:assert/strict';
import { test } from 'node:test';
import { followHolds } from './follow-holds.ts';
import { fakeCluster } from './testing/fake-cluster.ts';

const resource = 'configmaps/fairway-hold';

function start() {
  const [cluster, clock] = [fakeCluster(), { nowMs: 0 }];
  const holds = followHolds(
    cluster.follow,
    () => {},
    () => clock.nowMs,
  );
  const put = (uid: string, revision: string): void =>
    cluster.put(resource, { metadata: { uid, namespace: 'shop' }, data: { revision, until: '1970-01-01T00:00:01Z' } });
  put('first', 'a-1');
  return { cluster, clock, holds, put };
}

test('a hold expires without an event, and the version changes', () => {
  const { clock, holds } = start();
  const version = holds.version();
  clock.nowMs = 1000;
  assert.equal(holds.get('shop'), undefined);
  assert.notEqual(holds.version(), version);
});

test('the late deletion of an earlier ConfigMap does not end a hold, but an invalid edit does', () => {
  const { cluster, holds, put } = start();
  put('second', 'b-2');
  cluster.remove(resource, 'first');
  assert.equal(holds.get('shop')?.revision, 'b-2');
  put('second', '?');
  assert.equal(holds.get('shop'), undefined);
});
