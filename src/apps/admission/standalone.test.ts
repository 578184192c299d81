import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type OwnerRecord, ownerIndex } from '../../core/admission/review/index.ts';
import type { ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { ownerSink } from './owner-sink.ts';
import { startStandalone } from './standalone.ts';

const type = { group: 'apps', kind: 'ReplicaSet', namespace: 'shop', createdMs: 0 };
const listed = (name: string): OwnerRecord => ({ ...type, name, uid: name });

const fail = (): never => assert.fail('a line was logged');

test('ReplicaSets without an owner are read a few at a time, and again after an error', async () => {
  const index = ownerIndex([]);
  let running = 0;
  let most = 0;
  let failures = 0;
  const send = async ({ path }: ClusterRequest): Promise<ClusterResponse> => {
    most = Math.max(most, ++running);
    await Promise.resolve();
    running--;
    const name = path.split('/').at(-1);
    if (name === 'r7' && failures++ === 0) return { status: 429, body: {} };
    const metadata = { name, uid: name, namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' };
    return { status: 200, body: { metadata, spec: { selector: { matchLabels: { 'istio.io/rev': 'a' } } } } };
  };
  const warned = Promise.withResolvers<unknown>();
  const complete = Promise.withResolvers<void>();
  const log = { debug: fail, info: fail, warn: warned.resolve, error: fail };
  const changed = (): void => void (index.size === 101 && complete.resolve());
  const standalone = startStandalone({ index, cluster: { send }, log, changed });
  for (let i = 0; i < 100; i++) standalone.add(listed(`r${i}`));
  assert.deepEqual(await warned.promise, { error: 'Error: 1 failed, such as Error: shop/r7: HTTP 429' });
  assert.equal(index.size, 99);
  standalone.add(listed('another'));
  await complete.promise;
  assert.equal([...index.selecting()].length, 101);
  assert.equal(most, 10);
  await standalone.stop();
});

const deployment = { apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'web', controller: true };

for (const [what, ownersAt] of [
  ['stamp', () => []],
  ['owner', (count: number) => (count % 2 === 0 ? [deployment] : [])],
] as const)
  test(`a ReplicaSet whose ${what} changes all the time is read once, and the index has its latest record`, async (t) => {
    const index = ownerIndex([]);
    let [count, requests] = [0, 0];
    const change = () => {
      const annotations = { 'fairway.dev/stamped-at': new Date(++count * 1000).toISOString() };
      const own = { name: 'r', uid: 'r', namespace: 'shop', creationTimestamp: '2026-01-01T00:00:00Z' };
      const metadata = { ...own, annotations, ownerReferences: ownersAt(count) };
      sink.put({ metadata });
      return metadata;
    };
    const read = Promise.withResolvers<void>();
    const send = (): Promise<ClusterResponse> => {
      if (++requests > 1) read.reject(new Error('it is read again'));
      const metadata = change();
      change();
      return Promise.resolve({ status: 200, body: { metadata, spec: { selector: { 'istio.io/rev': 'a' } } } });
    };
    const log = { debug: fail, info: fail, warn: fail, error: fail };
    const standalone = startStandalone({ index, cluster: { send }, log, changed: read.resolve });
    t.after(standalone.stop);
    const watched = {
      group: 'apps',
      version: 'v1',
      plural: 'replicasets',
      kind: 'ReplicaSet',
      what: 'metadata',
    } as const;
    const sink = ownerSink(watched, { index, standalone, changed: () => {} });
    change();
    assert.equal(standalone.hasReadFirst(), false);
    await read.promise;
    for (let i = 0; i < 3; i++) {
      assert.partialDeepStrictEqual(index.get('r'), { selectsRevision: true, stamp: { atMs: count * 1000 } });
      change();
    }
    assert.equal(standalone.hasReadFirst(), true);
  });
