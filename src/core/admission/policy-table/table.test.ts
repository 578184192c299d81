import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assigned } from '../../rollout/spec/testing/assigned.ts';
import type { Injector } from '../injectors/index.ts';
import { type OwnerRecord, type Rules, selectingKeys } from '../review/index.ts';
import { policyTable } from './table.ts';

const rules: Rules = {
  assignmentOf: (namespace) => {
    if (namespace === 'tied') return { kind: 'tie', namespace, buckets: ['ti.*', '.*ed'] };
    if (namespace === 'excluded') return { kind: 'outside', namespace, reason: 'excluded', pattern: 'excluded' };
    return assigned(namespace, { ahead: 'c-3', back: 'gone', tagged: 'stable' }[namespace] ?? 'b-2');
  },
  remutateAfterMs: () => 0,
  isRetired: (revision) => revision === 'gone',
  unlabelled: (namespace) => (['opted', 'tied', 'istio-system'].includes(namespace) ? 'label' : 'leave'),
  isNewer: () => false,
};
const served = { revisions: new Set(['b-2', 'gone']), tags: new Set(['stable']) };
const owner = (kind: string, namespace: string): OwnerRecord => ({
  group: 'apps',
  kind,
  namespace,
  name: 'web',
  uid: kind + namespace,
  createdMs: 0,
  selectsRevision: true,
});

const service = (namespace: string, app: string) => ({
  namespace,
  name: app,
  selector: { 'istio.io/rev': 'a-1', app },
});

test('only namespaces and owners that Krispr would change have an entry', () => {
  const names = ['shop', 'tied', 'excluded', 'ahead', 'back', 'tagged', 'opted', 'istio-system'];
  const table = policyTable({
    rules,
    served,
    namespaces: [...names.map((name) => [name, {}] as const), ['mist', { 'istio.io/dataplane-mode': 'ambient' }]],
    selecting: [owner('Deployment', 'shop'), owner('StatefulSet', 'opted'), owner('Deployment', 'excluded')],
    services: [service('shop', 'web'), service('shop', 'db'), service('excluded', 'web')],
    kinds: ['apps.kruise.io/CloneSet'],
  });
  assert.deepEqual(table, {
    revisions: { 'istio-system': 'b-2', opted: 'b-2', shop: 'b-2', tagged: 'stable' },
    // A label for every pod would inject the control plane itself.
    unlabelled: { 'istio-system/requesting': '', opted: '' },
    held: {},
    tags: { stable: 'stable' },
    selecting: { 'opted/StatefulSet/web': '', 'shop/Deployment/web': '', 'shop/ReplicaSet/web': '' },
    services: { 'shop/a-1': 'app=db,istio.io/rev=a-1;app=web,istio.io/rev=a-1' },
    kinds: { 'apps.kruise.io/CloneSet': '' },
  });
  assert.deepEqual(
    Object.keys(table.revisions),
    ['istio-system', 'opted', 'shop', 'tagged'],
    'sorted independently of the order of the input',
  );
});

test('a kind with a cluster-scoped owner that selects by the label is not among the known kinds', () => {
  const [selecting, kinds] = [
    [owner('Global', ''), owner('Local', 'shop')],
    ['apps/Global', 'apps/Local'],
  ];
  assert.deepEqual(policyTable({ rules, served, namespaces: [], selecting, kinds }).kinds, { 'apps/Local': '' });
});

test("a namespace that its revision's injector does not select has no entry", () => {
  const injectorOf = (revision: string, matchLabels = {}) => ({
    configuration: revision,
    webhook: 'inject',
    revision,
    tag: undefined,
    namespaceSelector: { matchLabels },
    objectSelector: { matchLabels: { 'istio.io/rev': revision } },
  });
  const injectors = [injectorOf('a-1'), injectorOf('b-2', { canary: 'yes' })];
  const namespaces = Object.entries({ shop: {}, lab: { canary: 'yes' } });
  assert.deepEqual(policyTable({ rules, served, injectors, namespaces, selecting: [] }).revisions, { lab: 'b-2' });
});

const kinds: readonly (readonly [kind: string, keys: readonly string[]])[] = [
  ['ReplicaSet', ['n/ReplicaSet/web']],
  ['DaemonSet', ['n/DaemonSet/web']],
  ['Deployment', ['n/Deployment/web', 'n/ReplicaSet/web']],
  ['CloneSet', ['n/CloneSet/web', 'n/ReplicaSet/web']],
];
for (const [kind, keys] of kinds)
  test(`keys of a ${kind}`, () => assert.deepEqual(selectingKeys({ namespace: 'n', kind, name: 'web' }), keys));

test('the keys of a Deployment with a long name include the shortened names of its ReplicaSets', () => {
  const keys = selectingKeys({ namespace: 'n', kind: 'Deployment', name: 'a'.repeat(244) });
  assert.deepEqual(
    keys.slice(1),
    [244, 243, 242].map((length) => `n/ReplicaSet/${'a'.repeat(length)}`),
  );
});

test('the table has the revision of each tag', () => {
  const injectors = [{ tag: 'stable', revision: 'b-2' } as Injector];
  assert.deepEqual(policyTable({ rules, served, injectors, namespaces: [], selecting: [] }).tags, { stable: 'b-2' });
});

test('a key never ends with half of a character', () => {
  const keys = selectingKeys({ namespace: 'n', kind: 'Deployment', name: `${'a'.repeat(244)}😀a` });
  assert.ok(keys.every((key) => key.isWellFormed()));
});
