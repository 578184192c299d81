import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type OwnerRecord, ownerIndex } from '../../core/admission/review/index.ts';
import { ownerSink } from './owner-sink.ts';

const type = { group: 'apps', version: 'v1', plural: 'replicasets', kind: 'ReplicaSet', what: 'metadata' } as const;

const rows = [
  ['without an owner', undefined, true],
  ['of a Deployment', { apiVersion: 'apps/v1', kind: 'Deployment' }, false],
  ['of a Rollout', { apiVersion: 'argoproj.io/v1alpha1', kind: 'Rollout' }, true],
] as const;
for (const [name, owner, isRead] of rows)
  test(`the selector of a ReplicaSet ${name} is ${isRead ? 'read' : 'not read'}`, () => {
    const index = ownerIndex([]);
    const read: unknown[] = [];
    const standalone = { add: (listed: unknown) => void read.push(listed), update: () => {}, remove: () => {} };
    const ownerReferences = owner === undefined ? [] : [{ ...owner, name: 'web', uid: 'o', controller: true }];
    const metadata = { name: 'web-1', uid: 'u', creationTimestamp: '2026-01-01T00:00:00Z', ownerReferences };
    ownerSink(type, { index, standalone, changed: () => {} }).put({ metadata });
    assert.deepEqual([read.length, index.size], isRead ? [1, 0] : [0, 1]);
  });

const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: 'o', controller: true }];
const deployment = { metadata: { name: 'web', uid: 'o', creationTimestamp: '2026-01-02T00:00:00Z' } };
const replicaSetOf = (day: number) => ({
  metadata: { name: `web-${day}`, uid: `u${day}`, creationTimestamp: `2026-01-0${day}T00:00:00Z`, ownerReferences },
});

for (const order of [
  ['Deployment', 'ReplicaSet'],
  ['ReplicaSet', 'Deployment'],
])
  test(`the selector of an adopted ReplicaSet is read once and kept, if the ${order[0]} arrives first`, () => {
    const index = ownerIndex([]);
    const read: OwnerRecord[] = [];
    const standalone = { add: (listed: OwnerRecord) => void read.push(listed), update: () => {}, remove: () => {} };
    const putAll = () => {
      for (const kind of order)
        for (const object of kind === 'Deployment' ? [deployment] : [1, 2, 3].map(replicaSetOf))
          ownerSink({ ...type, kind }, { index, standalone, changed: () => {} }).put(object);
    };
    putAll();
    for (const record of read) index.put({ ...record, selectsRevision: true });
    putAll();
    const annotations = { 'fairway.dev/stamped-at': '2026-01-05T00:00:00Z' };
    ownerSink({ ...type, kind: 'Deployment' }, { index, standalone, changed: () => {} }).put({
      metadata: { ...deployment.metadata, annotations },
    });
    assert.deepEqual(
      [read, [...index.selecting()]].map((all) => all.map(({ name }) => name)),
      [['web-1'], ['web-1']],
    );
  });

test('a ReplicaSet of another namespace is not a deploy of the Deployment that it names', () => {
  const index = ownerIndex([]);
  const standalone = { add: () => {}, update: () => {}, remove: () => {} };
  const put = (kind: string, object: object) =>
    ownerSink({ ...type, kind }, { index, standalone, changed: () => {} }).put(object);
  put('Deployment', deployment);
  put('ReplicaSet', replicaSetOf(3));
  put('ReplicaSet', { metadata: { ...replicaSetOf(9).metadata, namespace: 'other' } });
  const { newestRolloutMs } = index.ownersOf({ ...type, name: 'web-3', uid: 'u3' }, () => 0);
  assert.equal(newestRolloutMs, Date.parse('2026-01-03'));
});

test('a ReplicaSet that waits to be read gets each later record, also one with a Deployment', () => {
  const updates: (string | undefined)[] = [];
  const update = ({ controller }: OwnerRecord) => void updates.push(controller?.kind);
  const standalone = { add: () => {}, update, remove: () => {} };
  const sink = ownerSink(type, { index: ownerIndex([]), standalone, changed: () => {} });
  for (const owners of [[], ownerReferences, []])
    sink.put({ metadata: { ...replicaSetOf(1).metadata, ownerReferences: owners } });
  assert.deepEqual(updates, [undefined, 'Deployment', undefined]);
});
