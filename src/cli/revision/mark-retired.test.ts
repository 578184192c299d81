import assert from 'node:assert/strict';
import { test } from 'node:test';
import { markRetired } from './mark-retired.ts';

const rows: readonly (readonly [what: string, before: string, after: string])[] = [
  ['flow style', 'revisions:\n  a-1:   {}  # für Zoë\n', 'revisions:\n  a-1:   {retired: true}  # für Zoë\n'],
  ['retired: false', 'revisions: {"a-1": {retired: false}}', 'revisions: {"a-1": {retired: true}}'],
  [
    'the line ends of Windows',
    '\ufeffrevisions:\r\n    a-1:\r\n        since: 2026-01-01 # x\r\n',
    '\ufeffrevisions:\r\n    a-1:\r\n        since: 2026-01-01 # x\r\n        retired: true\r\n',
  ],
  ['only a comment', '# x', '# x\nrevisions:\n  a-1:\n    retired: true\n'],
];
for (const [what, before, after] of rows)
  test(`a fairway.yml with ${what} keeps its other bytes`, () => assert.equal(markRetired(before, 'a-1', []), after));

test('settings that two revisions share are not edited', () => {
  assert.throws(() => markRetired('revisions: {a-1: &x {}, b-2: *x}', 'a-1', []), /cannot edit fairway.yml/);
});
