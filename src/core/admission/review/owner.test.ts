import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Configuration } from '../injectors/index.ts';
import { type OwnerRecord, type OwnerReference, ownerRecord } from './owner.ts';
import { ownerIndex } from './owner-index.ts';
import { servedBy, servedByAll } from './served.ts';

const deployment = { group: 'apps', kind: 'Deployment' };
const metadata = { name: 'web', namespace: 'shop', uid: 'd', creationTimestamp: '2026-01-01T00:00:00Z' };
const stampedAt = 'fairway.dev/stamped-at';

test('a record keeps what the age rule needs and nothing else', () => {
  const record = ownerRecord(deployment, {
    spec: { replicas: 3 },
    metadata: {
      ...metadata,
      labels: { app: 'web' },
      annotations: { [stampedAt]: '2026-05-01T10:00:00+02:00' },
      ownerReferences: [
        { apiVersion: 'v1', kind: 'Node', name: 'n', uid: 'n' },
        { apiVersion: 'serving.knative.dev/v1', kind: 'Revision', name: 'web-1', uid: 'k', controller: true },
      ],
      managedFields: [
        { time: '2026-06-01T00:00:00Z', fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${stampedAt}`]: {} } } } },
        {
          time: '2026-05-02T00:00:00Z',
          fieldsV1: { 'f:metadata': { 'f:annotations': { [`f:${stampedAt}`]: {} } }, 'f:spec': {} },
        },
        { time: '2026-07-01T00:00:00Z', fieldsV1: { 'f:metadata': { 'f:annotations': { 'f:other': {} } } } },
        { time: '2026-08-01T00:00:00Z', subresource: 'scale', fieldsV1: { 'f:spec': { 'f:replicas': {} } } },
      ],
    },
  });
  assert.deepEqual(record, {
    ...deployment,
    namespace: 'shop',
    name: 'web',
    uid: 'd',
    createdMs: Date.UTC(2026, 0, 1),
    controller: { group: 'serving.knative.dev', kind: 'Revision', name: 'web-1', uid: 'k' },
    stamp: { atMs: Date.UTC(2026, 4, 1, 8), writtenMs: Date.UTC(2026, 5, 1) },
    specWrittenMs: Date.UTC(2026, 4, 2),
  });
});

const selectors: readonly (readonly [name: string, selector: unknown, selects: boolean])[] = [
  ['labels', { matchLabels: { app: 'web', 'istio.io/rev': 'a' } }, true],
  ['an expression', { matchExpressions: [{ key: 'istio.io/rev', operator: 'Exists' }] }, true],
  ['a bare map', { 'istio.io/rev': 'a' }, true],
  ['another label', { matchLabels: { app: 'web' } }, false],
  ['none', undefined, false],
];
for (const [name, selector, selects] of selectors)
  test(`a selector by the revision label: ${name}`, () => {
    assert.equal(ownerRecord(deployment, { metadata, spec: { selector } })?.selectsRevision === true, selects);
  });

const byRevision = { matchLabels: { 'istio.io/rev': '1-2' } };
for (const [name, spec, selects] of [
  ['beside a nested template', { workload: { selector: byRevision, template: {} } }, true],
  ['with another name', { podSelector: byRevision }, true],
  ['without the label', { workload: { selector: { matchLabels: { app: 'web' } } } }, false],
  ['for scheduling', { template: { spec: { topologySpreadConstraints: [{ labelSelector: byRevision }] } } }, false],
] as const)
  test(`the selector of a custom kind: ${name}`, () => {
    const record = ownerRecord({ group: 'example.com', kind: 'App' }, { metadata, spec });
    assert.equal(record?.selectsRevision === true, selects);
  });

const odd: readonly (readonly [name: string, object: unknown])[] = [
  ['no object', undefined],
  ['no metadata', {}],
  ['no uid', { metadata: { ...metadata, uid: undefined } }],
  ['a creation that is not a time', { metadata: { ...metadata, creationTimestamp: 'yesterday' } }],
  ['a creation on a day that does not exist', { metadata: { ...metadata, creationTimestamp: '2026-13-41T00:00:00Z' } }],
];
for (const [name, object] of odd)
  test(`no record: ${name}`, () => assert.equal(ownerRecord(deployment, object), undefined));

test('a controller with a longer name or uid than API servers accept does not count', () => {
  const recordWith = (change: object) => {
    const reference = { apiVersion: 'x.y/v1', kind: 'Thing', name: 'n', uid: 'u', controller: true, ...change };
    return ownerRecord(deployment, { metadata: { ...metadata, ownerReferences: [reference] } })?.controller?.uid;
  };
  const long = 'x'.repeat(254);
  assert.deepEqual([{}, { uid: long }, { name: long }, { kind: long }].map(recordWith), ['u', ...Array(3)]);
});

test('an invalid stamp is ignored', () => {
  assert.equal(
    ownerRecord(deployment, { metadata: { ...metadata, annotations: { [stampedAt]: 'last week' } } })?.stamp,
    undefined,
  );
});

const reference = (kind: string, uid: string, group = 'apps'): OwnerReference => ({ group, kind, name: uid, uid });
const record = (
  kind: string,
  uid: string,
  rest: { createdMs?: number; controller?: OwnerReference } = {},
): OwnerRecord => ({
  group: 'apps',
  kind,
  namespace: 'shop',
  name: uid,
  uid,
  createdMs: 0,
  ...rest,
});
const watched = [deployment, { group: 'apps', kind: 'ReplicaSet' }, { group: 'apps', kind: 'ControllerRevision' }];
const never = (): number => assert.fail('the time when an owner was first seen must not be requested');

test('the index finds the topmost owner and the newest of its ReplicaSets', () => {
  const index = ownerIndex(watched);
  const web = record('Deployment', 'web');
  const old = record('ReplicaSet', 'old', { createdMs: 10, controller: reference('Deployment', 'web') });
  const bad = record('ReplicaSet', 'bad', { createdMs: 90, controller: reference('Deployment', 'web') });
  for (const each of [bad, web, old]) index.put(each);
  const facts = () => index.ownersOf(reference('ReplicaSet', 'old'), never);
  assert.deepEqual(facts(), { chain: [old, web], newestRolloutMs: 90, end: { kind: 'top' } });
  index.remove('bad');
  assert.deepEqual(facts(), { chain: [old, web], newestRolloutMs: 10, end: { kind: 'top' } });
  index.remove('web');
  assert.deepEqual(facts(), { chain: [old], end: { kind: 'missing', reference: reference('Deployment', 'web') } });
  assert.equal(index.size, 1);
});

test('a ReplicaSet that changes its owner is a roll-out of the new one only', () => {
  const index = ownerIndex(watched);
  for (const name of ['a', 'b']) index.put(record('Deployment', name));
  index.put(record('ReplicaSet', 'r', { createdMs: 5, controller: reference('Deployment', 'a') }));
  index.put(record('ReplicaSet', 'r', { createdMs: 5, controller: reference('Deployment', 'b') }));
  assert.equal(index.ownersOf(reference('Deployment', 'a'), never).newestRolloutMs, undefined);
  assert.equal(index.ownersOf(reference('Deployment', 'b'), never).newestRolloutMs, 5);
});

test('no controller, an unknown one, one of an unwatched kind, and a cycle', () => {
  const index = ownerIndex(watched);
  assert.deepEqual(index.ownersOf(undefined, never), { chain: [], end: { kind: 'top' } });
  const late = reference('ReplicaSet', 'late');
  assert.deepEqual(index.ownersOf(late, never), { chain: [], end: { kind: 'missing', reference: late } });
  const kafka = reference('StrimziPodSet', 'k', 'core.strimzi.io');
  assert.deepEqual(
    index.ownersOf(kafka, () => 77),
    { chain: [], end: { kind: 'unwatched', reference: kafka, firstSeenMs: 77 } },
  );
  index.put(record('Deployment', 'ouroboros', { controller: reference('Deployment', 'ouroboros') }));
  assert.equal(index.ownersOf(reference('Deployment', 'ouroboros'), never).end.kind, 'missing');
});

const injector = (labels: Readonly<Record<string, string>>, selector: object, rule: object = {}): Configuration => ({
  metadata: { name: 'injector', labels },
  webhooks: [
    { name: 'w', rules: [{ operations: ['CREATE'], resources: ['pods'], ...rule }], objectSelector: selector },
  ],
});
const asks = (value: string): object => ({
  matchExpressions: [{ key: 'istio.io/rev', operator: 'In', values: [value] }],
});

test('the served revisions are those in the selectors of injectors', () => {
  const served = servedByAll(
    [
      injector({ 'istio.io/rev': 'a' }, asks('a')),
      injector({}, { matchLabels: { 'istio.io/rev': 'b' } }),
      injector({ 'istio.io/rev': 'a', 'istio.io/tag': 'stable' }, asks('stable')),
      injector({ 'istio.io/rev': 'c' }, { matchLabels: { 'istio.io/deactivated': 'never-match' } }),
      injector({}, asks('d'), { resources: ['services'] }),
      injector({}, { matchExpressions: [{ key: 'istio.io/rev', operator: 'NotIn', values: ['e'] }] }),
    ].map(servedBy),
  );
  assert.deepEqual(served, { revisions: new Set(['a', 'b']), own: [], tags: new Set(['stable']) });
});

test('the tag default is a revision if it stands for the revision default', () => {
  const of = (revision: string) =>
    servedBy(injector({ 'istio.io/rev': revision, 'istio.io/tag': 'default' }, asks('default')));
  assert.deepEqual(of('default'), { revisions: new Set(['default']), own: [], tags: new Set() });
  assert.deepEqual(of('a'), { revisions: new Set(), tags: new Set(['default']) });
});

for (const [count, expected] of [
  [10_000, undefined],
  [20_000, true],
] as const)
  test(`an owner with ${count} values is ${expected ? 'not searched, and its pods keep their label' : 'searched for selectors'}`, () => {
    const spec = { template: { sourceLabels: Array.from({ length: count }, () => ({})) } };
    const found = ownerRecord({ group: 'apps.kruise.io', kind: 'CloneSet' }, { metadata, spec });
    assert.equal(found?.selectsRevision, expected);
  });
