import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Snapshot } from '../../core/admission/injectors/index.ts';
import { injectorOf, injectors } from '../testing/mesh-objects.ts';
import { possibleTagMoves } from './next-revision.ts';

for (const [desired, expected] of [
  ['default', [{ from: '1-25-2', to: '1-26-0' }]],
  ['1-25-2', []],
] as const)
  test(`the possible moves of a tag if rollouts.yml names ${desired}`, () => {
    const snapshot = {
      configurations: [...injectors, injectorOf('1-24-0'), injectorOf('1-26-0')],
      namespaces: [{ name: 'shop', labels: {} }],
      rules: { revisionOf: () => desired, isNewer: (a: string, b: string) => a > b },
    };
    assert.deepEqual(possibleTagMoves(snapshot as unknown as Snapshot), expected);
  });
