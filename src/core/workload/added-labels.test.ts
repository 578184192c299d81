import assert from 'node:assert/strict';
import { test } from 'node:test';
import { boundPath } from './bound-config.ts';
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

for (const [what, old, copy, isLost] of [
  ['only one cluster does not replace a policy for all', {}, { 'topology.istio.io/cluster': 'x' }, true],
  [
    'another cluster does not replace a policy',
    { 'topology.istio.io/cluster': 'y' },
    { 'topology.istio.io/cluster': 'x' },
    true,
  ],
  [
    'the same cluster replaces a policy',
    { 'topology.istio.io/cluster': 'x' },
    { 'topology.istio.io/cluster': 'x' },
    false,
  ],
] as const)
  test(`a copy for ${what}`, () => {
    const policyFor = (revision: string, more: object) => ({
      kind: 'AuthorizationPolicy',
      namespace: 'shop',
      name: `deny-${revision}`,
      path: boundPath,
      selector: { matchLabels: { 'istio.io/rev': revision, ...more } },
      crossesNamespaces: false,
    });
    const pods = { namespace: 'shop', before: { 'istio.io/rev': '1' }, after: { 'istio.io/rev': '2' } };
    const versions = { versionOf: () => undefined, matches: () => undefined };
    assert.equal(lostSelections([policyFor('1', old), policyFor('2', copy)], [pods], versions).length, Number(isLost));
  });
