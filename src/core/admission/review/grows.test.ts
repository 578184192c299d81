import assert from 'node:assert/strict';
import { test } from 'node:test';
import { growsInUpgrade } from './grows.ts';
import type { Rules } from './verdict.ts';

const sized = (name: string, memory: string) => [{ name, resources: { limits: { memory } } }];
const upgrade = { kind: 'label', from: '1-26-0', revision: '1-27-0', because: 'age', movesBack: false } as const;

for (const [memory, change, expected] of [
  ['2Gi', {}, true],
  ['1Gi', {}, false],
  ['2Gi', { revision: '1-26-1' }, false],
  ['2Gi', { from: '1-27-0', revision: '1-28-0' }, false],
  ['2Gi', { movesBack: true }, false],
  ['2Gi', { because: 'held' }, false],
  ['2Gi', { because: 'retired' }, false],
] as const)
  test(`a pod of 1Gi with an init container of ${memory} grows with ${JSON.stringify(change)}: ${expected}`, () => {
    const spec = { initContainers: sized('migrate', memory), containers: sized('app', '1Gi') };
    assert.equal(growsInUpgrade({ spec }, { ...upgrade, ...change }, { rules: {} as Rules }), expected);
  });
