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
