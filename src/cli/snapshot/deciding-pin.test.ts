import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decidingPin } from './deciding-pin.ts';

const [older, newer] = ['proxyv2:1.25.2', 'proxyv2:1.26.0'];

for (const [revision, expected] of [
  ['1-26-0', older],
  ['1-25-2', newer],
  ['canary', older],
] as const)
  test(`of two images in pods of ${revision}, ${expected} decides in any order`, () => {
    const choose = (first: string, second: string) =>
      decidingPin(decidingPin(undefined, first, revision), second, revision);
    assert.deepEqual([choose(older, newer).image, choose(newer, older).image], [expected, expected]);
  });
