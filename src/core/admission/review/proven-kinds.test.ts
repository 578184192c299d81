import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { OwnerRecord } from './owner.ts';
import { ProvenKinds } from './proven-kinds.ts';

const record = (kind: string, name: string, more: Partial<OwnerRecord> = {}): OwnerRecord => {
  const group = kind.endsWith('Job') ? 'batch' : 'apps';
  return { group, kind, name, uid: `uid-${name}`, namespace: 'shop', createdMs: 1000, ...more };
};
const db = record('StatefulSet', 'db');
const night = record('CronJob', 'night');
const firstRun = record('Job', 'manual', { controller: night });

function podOf(owner: OwnerRecord, list: string, more: object = {}) {
  const ownerReferences = [{ ...owner, apiVersion: owner.group === '' ? 'v1' : `${owner.group}/v1`, controller: true }];
  const annotations = { 'sidecar.istio.io/status': JSON.stringify({ [list]: ['istio-proxy'] }) };
  return { metadata: { namespace: 'shop', ownerReferences, annotations, ...more } };
}

function start(...records: readonly OwnerRecord[]) {
  const owners = new Map(records.map((each) => [each.uid, each]));
  const kinds = new ProvenKinds({ get: (uid) => owners.get(uid), synced: () => owners.size > 0 });
  return { owners, kinds, of: (owner: OwnerRecord) => kinds.of({ ...owner, templateHash: '' }) };
}

const newer = { creationTimestamp: '2026-01-01T00:00:00Z' };
for (const [name, pods, isNative] of [
  ['a classic pod', [podOf(db, 'containers')], false],
  [
    'a native pod that is newer than a classic one',
    [podOf(db, 'initContainers', newer), podOf(db, 'containers')],
    true,
  ],
  ['a deleted pod', [podOf(db, 'containers', { deletionTimestamp: '2026-01-01T00:00:00Z' })], undefined],
  ['a pod without a sidecar', [podOf(db, 'volumes')], undefined],
  ['a pod of another template', [podOf(db, 'containers', { labels: { 'controller-revision-hash': 'x' } })], undefined],
  ['a pod of another namespace', [podOf(db, 'containers', { namespace: 'other' })], undefined],
] as const)
  test(`after ${name}, native is ${isNative}`, () => {
    const { kinds, of } = start(db);
    for (const pod of pods) kinds.put(pod);
    assert.equal(of(db)?.isNative, isNative);
  });

for (const [group, kind, isProven] of [
  ['apps', 'ReplicaSet', true],
  ['apps', 'StatefulSet', true],
  ['apps', 'DaemonSet', true],
  ['batch', 'Job', true],
  ['', 'ReplicationController', true],
  ['', 'Pod', false],
  ['apps.kruise.io', 'CloneSet', false],
] as const)
  test(`a pod of a ${kind} proves ${isProven ? 'its kind and its revision' : 'nothing'}`, () => {
    const owner = record(kind, 'web', { group });
    const { kinds, of } = start(owner);
    kinds.put(podOf(owner, 'containers'));
    const found = [of(owner)?.isNative, kinds.revisionsOf({ ...owner, templateHash: '' }).running];
    assert.deepEqual(found, isProven ? [false, 'default'] : [undefined, undefined]);
  });

test('a pod can arrive before its owner', () => {
  const { owners, kinds, of } = start();
  kinds.put(podOf(db, 'containers'));
  owners.set(db.uid, db);
  assert.equal(of(db)?.isNative, false);
});

test('a deleted Job proves the kind for the next Job of its CronJob, even before that is in the cache', () => {
  const { owners, kinds, of } = start(night, firstRun);
  kinds.put(podOf(firstRun, 'initContainers'));
  owners.delete(firstRun.uid);
  const next = record('Job', 'night-29978640');
  assert.deepEqual(of(next), { isNative: true, isGuarded: false, isOutdated: false, chosenBy: 'default' });
  owners.set(night.uid, { ...night, specWrittenMs: 2000 });
  assert.deepEqual(of(next), { isNative: true, isGuarded: false, isOutdated: true, chosenBy: 'default' });
});

test('deleted and invented owners need limited memory, and displace no others', () => {
  const { owners, kinds, of } = start(db, night);
  kinds.put(podOf(db, 'containers'));
  for (let i = 0; i < 5000; i++) {
    const job = record('Job', `j${i}`, i % 2 === 0 ? {} : { controller: { ...night, name: `invented${i}` } });
    owners.set(job.uid, job);
    for (const each of [job, record('Job', `missing${i}`)]) kinds.put(podOf(each, 'containers'));
    owners.delete(job.uid);
  }
  assert.ok(kinds.size <= 1000);
  assert.equal(of(db)?.isNative, false);
});

test('the last revision follows a finished move in place and its failure, also if a newer pod was seen before', () => {
  const { kinds } = start(db);
  const annotations = { 'sidecar.istio.io/status': '{"containers":["istio-proxy"],"revision":"1-25-2"}' };
  const moved = { ...annotations, 'fairway.dev/moved-proxy': '{"revision":"1-26-0"}' };
  const begun = JSON.stringify({ revision: '1-26-0', call: 'c', from: { revision: '1-25-2' } });
  const revisions = [
    { annotations, ...newer, uid: 'b' },
    { annotations: { ...annotations, 'fairway.dev/moved-proxy': begun }, uid: 'a' },
    { annotations: moved, uid: 'a' },
    { annotations, uid: 'c' },
    { annotations, uid: 'a' },
  ].map((metadata) => {
    kinds.put(podOf(db, 'containers', metadata));
    const { running, started } = kinds.revisionsOf({ ...db, templateHash: '' });
    assert.equal(started, '1-25-2');
    return running;
  });
  assert.deepEqual(revisions, ['1-25-2', '1-25-2', '1-26-0', '1-26-0', '1-25-2']);
});
