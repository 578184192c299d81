import assert from 'node:assert/strict';
import { test } from 'node:test';
import { shortFields } from './short-fields.ts';

test('only long texts of a log line are shortened', () => {
  const fields = { pod: 'shop/web', dryRun: true };
  assert.deepEqual(shortFields({ ...fields, from: 'a'.repeat(1e6) }), { ...fields, from: `${'a'.repeat(2000)}…` });
});
