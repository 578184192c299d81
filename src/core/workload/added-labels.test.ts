import assert from 'node:assert/strict';
import { test } from 'node:test';
import { lostSelections } from './lost-selection.ts';

for (const [key, isLost] of [
  ['topology.istio.io/cluster', true],
  ['kubernetes.io/hostname', true],
  ['team', false],
] as const)
  test(`a policy with the label ${key}, which pods lack, ${isLost ? 'may lose' : 'does not lose'} them`, () => {
    const before = { app: 'web', 'istio.io/rev': 'a' };
    const selector = { matchLabels: { ...before, [key]: 'x' } };
    const policy = {
      kind: 'AuthorizationPolicy',
      namespace: 'shop',
      name: 'deny',
      path: ['spec', 'selector'],
      selector,
    };
    const pods = { namespace: 'shop', before, after: { ...before, 'istio.io/rev': 'b' } };
    const versions = { versionOf: () => undefined, matches: () => undefined };
    for (const each of [pods, { ...pods, areComplete: true as const }])
      assert.equal(lostSelections([{ ...policy, crossesNamespaces: false }], [each], versions).length, Number(isLost));
  });
