import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { injectorOf } from '../testing/mesh-objects.ts';
import { idleChanges } from './idle-namespaces.ts';

for (const [what, podLabels, isOptedIn, proxies, assumed] of [
  ['the old label', { 'istio.io/rev': 'a' }, false, [], [false]],
  ['the new label', { 'istio.io/rev': 'b' }, false, [], [true]],
  ['a label from Krispr', {}, true, [], [true]],
  ['no sidecar', {}, false, [], []],
  ['a running pod', {}, true, [{ workload: 'shop/Job/sum' }], []],
] as const)
  test(`the idle changes of a CronJob with ${what}`, () => {
    const snapshot = {
      configurations: [injectorOf('a'), injectorOf('b')],
      namespaces: [{ name: 'shop', labels: {} }],
      workloads: [{ namespace: 'shop', podLabels }],
      rules: { revisionOf: () => 'b', labelsUnlabelled: () => isOptedIn },
      proxies,
    };
    const expected = assumed.map((isAssumed) => ({ namespace: 'shop', from: 'a', to: 'b', isAssumed }));
    assert.deepEqual(idleChanges(snapshot as unknown as Snapshot), expected);
  });

test('a cluster-scoped owner has no idle change', () => {
  const workloads = [{ namespace: '', podLabels: { 'istio.io/rev': 'a' } }];
  const [configurations, rules] = [[injectorOf('a'), injectorOf('b')], { revisionOf: () => 'b' }];
  const snapshot = { configurations, namespaces: [], workloads, rules, proxies: [] };
  assert.deepEqual(idleChanges(snapshot as unknown as Snapshot), []);
});
