import assert from 'node:assert/strict';
import { test } from 'node:test';
import { selectionOf } from './selection.ts';

test('matching a Service does not read all labels of the pod', () => {
  const labels = new Proxy({ 'istio.io/rev': 'b' }, { ownKeys: () => assert.fail('all labels are read') });
  const services = ['a', 'b'].map((name) => ({ namespace: 'shop', name, selector: { 'istio.io/rev': name } }));
  const found = selectionOf(
    { namespace: 'shop', label: 'b', labels, owners: () => ({ chain: [], end: { kind: 'top' } }) },
    { owners: () => [], servicesIn: () => services },
  );
  assert.equal(found?.by.name, 'b');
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
