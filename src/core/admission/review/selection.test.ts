import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ownerIndex } from './owner-index.ts';
import { selectionOf } from './selection.ts';

test('matching a Service does not read all labels of the pod', () => {
  const labels = new Proxy({ 'istio.io/rev': 'b' }, { ownKeys: () => assert.fail('all labels are read') });
  const services = ['a', 'b'].map((name) => ({ namespace: 'shop', name, selector: { 'istio.io/rev': name } }));
  const found = selectionOf(
    { namespace: 'shop', label: 'b', labels, owners: () => ({ chain: [], end: { kind: 'top' } }) },
    { owners: () => [], servicesIn: () => services },
  );
  assert.equal(found?.by?.name, 'b');
});

for (const [own, kind] of [
  [{ app: 'db' }, 'selects'],
  [{ app: 'web' }, undefined],
  [{ app: 'db', role: 'backup' }, undefined],
  [{ name: 'db' }, undefined],
] as const)
  test(`the Service of a database's primary ${kind ? 'may select' : 'does not select'} a new pod with ${JSON.stringify(own)}`, () => {
    const service = { namespace: 'shop', name: 'db', selector: { app: 'db', role: 'primary', 'istio.io/rev': 'a' } };
    const found = selectionOf(
      {
        namespace: 'shop',
        label: 'a',
        labels: { ...own, 'istio.io/rev': 'a' },
        owners: () => ({ chain: [], end: { kind: 'top' } }),
      },
      { owners: () => [], servicesIn: () => [service] },
    );
    assert.equal(found?.kind, kind);
  });

const deployment = { group: 'apps', kind: 'Deployment', name: 'web', uid: 'web' };
const replicaSet = { group: 'apps', kind: 'ReplicaSet', name: 'web-5d8f', uid: 'set', namespace: 'shop', createdMs: 0 };
const rollout = { ...deployment, group: 'argoproj.io', kind: 'Rollout' };

for (const [what, chain, reference, known, expected] of [
  ['Deployment is missing', [replicaSet], deployment, [], 'uncached'],
  ['Rollout is missing', [replicaSet], rollout, [], undefined],
  ['ReplicaSet is missing, but not its Deployment,', [], replicaSet, [{ ...replicaSet, ...deployment }], undefined],
  ['Rollout has only an older ReplicaSet', [], replicaSet, [{ ...replicaSet, controller: rollout }], undefined],
  [
    'Deployment is missing, but has an older ReplicaSet,',
    [],
    replicaSet,
    [{ ...replicaSet, controller: deployment }],
    'uncached',
  ],
  ['ReplicaSet and Deployment are missing', [], replicaSet, [], 'uncached'],
] as const)
  test(`the selector of a pod whose ${what} is ${expected ?? 'known'}`, () => {
    const owners = () => ({ chain, end: { kind: 'missing', reference } }) as const;
    const index = ownerIndex([]);
    for (const record of known) index.put(record);
    const pod = { namespace: 'shop', label: 'a', labels: { 'pod-template-hash': '5d8f' }, owners };
    assert.equal(
      selectionOf(pod, { owners: () => [], servicesIn: () => [], hasWorkload: index.hasWorkload })?.kind,
      expected,
    );
  });

for (const [what, createdMs, expected] of [
  ['a new workload may have an unknown Service', 2, 'uncached'],
  ['an old workload has no unknown Service', 0, undefined],
] as const)
  test(`while the copy of Services is behind, ${what}`, () => {
    const owners = () => ({ chain: [{ ...replicaSet, createdMs }], end: { kind: 'top' } }) as const;
    const selectors = { owners: () => [], servicesIn: () => [], mayLackServices: (ms: number) => ms > 1 };
    assert.equal(selectionOf({ namespace: 'shop', label: 'a', owners }, selectors)?.kind, expected);
  });
