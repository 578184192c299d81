import assert from 'node:assert/strict';
import { test } from 'node:test';
import { recordKey } from '../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../core/sidecar/handover/testing/pod.ts';
import { refuseUpgradeBack } from './upgrade-back.ts';

const [one, all] = [{ back: true }, { back: true, allNamespaces: true }] as const;
for (const [what, first, flags, revision, isHeld, isRefused] of [
  ['a lower version', '1-24-0', all, '1-25-2', false, false],
  ['a name without a version', 'canary', all, '1-25-2', false, false],
  ['a higher version in all namespaces', '1-26-0', all, '1-25-2', false, true],
  ['a higher version in all namespaces, before the revert is merged', '1-26-0', all, '1-26-0', false, true],
  ['a higher version against the rules', '1-26-0', one, '1-25-2', false, true],
  ['a higher version that the rules name', '1-26-0', one, '1-26-0', false, false],
  ['a higher version without rules', '1-26-0', one, undefined, false, false],
  ['a higher version that a hold names', '1-26-0', all, '1-26-0', true, false],
] as const)
  test(`going back to ${what} is ${isRefused ? 'refused' : 'allowed'}`, () => {
    const record = { revision: '1-25-2', image: 'b', from: { revision: first, image: 'a' } };
    const pod = injectedPod(first, { metadata: { name: 'web', annotations: { [recordKey]: JSON.stringify(record) } } });
    assert.equal(refuseUpgradeBack(pod, flags, { revision, isHeld, fleet: undefined }) !== undefined, isRefused);
  });
