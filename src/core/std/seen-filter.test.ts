import assert from 'node:assert/strict';
import { test } from 'node:test';
import { seenFilter } from './seen-filter.ts';

test('a text is reported as seen from its second appearance on', () => {
  const seen = seenFilter(1024);
  const hashes = [7, 7, -9, 7, -9];
  assert.deepEqual(hashes.map(seen), [false, true, false, true, true]);
});

test('new texts replace old ones', () => {
  const seen = seenFilter(16);
  for (let i = 0; i < 1000; i++) seen(i);
  const known = Array.from({ length: 1000 }, (_, i) => seen(999 - i)).filter(Boolean).length;
  assert.ok(known >= 1 && known <= 16, String(known));
});
