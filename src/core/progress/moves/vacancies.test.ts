import assert from 'node:assert/strict';
import { test } from 'node:test';
import { injectionStatusKey } from '../../workload/index.ts';
import { Vacancies } from './vacancies.ts';

test('only the start of the revision of a deleted pod is kept, because its owner can write any text', () => {
  const vacancies = new Vacancies(() => 0);
  const ownerReferences = [{ kind: 'DaemonSet', name: 'agent', controller: true }];
  for (const uid of ['1', '2']) {
    const annotations = { [injectionStatusKey]: JSON.stringify({ revision: `${'x'.repeat(250_000)}${uid}` }) };
    const metadata = { namespace: 'shop', name: uid, uid, deletionTimestamp: 'now', ownerReferences, annotations };
    vacancies.put({ metadata });
    vacancies.remove(uid);
  }
  assert.equal(vacancies.groups().length, 1);
});
