import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { isLowerVersion } from '../../core/rollout/plan/index.ts';
import { injectorOf, injectors } from '../testing/mesh-objects.ts';
import { possibleTagMoves } from './next-revision.ts';

for (const [desired, expected] of [
  ['default', ['1-26-0', 'canary'].map((to) => ({ from: '1-25-2', to }))],
  ['1-25-2', []],
] as const)
  test(`the possible moves of a tag if rollouts.yml names ${desired}`, () => {
    const snapshot = {
      configurations: [...injectors, ...['1-24-0', '1-26-0', 'canary'].map((each) => injectorOf(each))],
      namespaces: [{ name: 'shop', labels: {} }],
      rules: { revisionOf: () => desired, isLowerVersion: (a: string, b: string) => isLowerVersion(a, b, undefined) },
    };
    assert.deepEqual(possibleTagMoves(snapshot as unknown as Snapshot), expected);
  });
