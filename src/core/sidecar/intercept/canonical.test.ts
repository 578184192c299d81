import assert from 'node:assert/strict';
import { test } from 'node:test';
import { canonicalRule } from './canonical.ts';

for (const [range, isOmitted] of [
  ['::/0', true],
  ['0.0.0.0/0', true],
  ['10.0.0.0/10', false],
] as const)
  test(`iptables-save ${isOmitted ? 'omits' : 'prints'} the destination ${range}`, () =>
    assert.equal(canonicalRule(`-d ${range} -j RETURN`) === canonicalRule('-j RETURN'), isOmitted));
