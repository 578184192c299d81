import assert from 'node:assert/strict';
import { test } from 'node:test';
import { verifyChanges } from './verify-changes.ts';

const nestedKeys = `x: ${'['.repeat(150)}${'a,'.repeat(10_000)}${']: b'.repeat(149)}]\n`;

for (const [what, before, after, expected] of [
  ['another value', 'a: {b: 1}', 'a: {b: 2}', ['edit-unproven']],
  [
    'another value behind a merge key',
    'a: &a {b: 1}\nc: {<<: *a}',
    'a: &a {b: 1}\nc: {<<: *a, b: 2}',
    ['edit-unproven'],
  ],
  ['the same value behind a merge key', 'a: &a {b: 1}\nc: *a', 'a: &a {b: 1}\nc: {<<: *a}', []],
  ['a merge key without a mapping', 'a: {<<: null}', 'a: {<<: null}', ['edit-unproven']],
  ['lists that are nested as keys', nestedKeys, nestedKeys, []],
] as const)
  test(`the second parser reports ${expected[0] ?? 'nothing'} for ${what}`, () => {
    const codes = verifyChanges([{ document: 1, before, after }], []).map(({ code }) => code);
    assert.deepEqual(codes, expected);
  });
