import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { AdoptionFacts } from '../../core/admission/adoption/index.ts';
import { templateUsers } from './read-adoptions.ts';

test("the templates of an operator's pod are tried with its label and with the revision of rollouts.yml", () => {
  const templatePods = [{ workload: 'shop/Cluster/db', namespace: 'shop', labels: { 'istio.io/rev': 'old' } }];
  const facts = { templates: [], templatePods, injectors: [], rules: { revisionOf: () => 'new' } };
  const users = templateUsers([{ namespace: 'shop', now: ['old'] }], facts as unknown as AdoptionFacts);
  assert.deepEqual(
    users.map(({ to }) => to),
    ['old', 'new'],
  );
});
