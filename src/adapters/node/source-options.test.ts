import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourceOptions } from './source-options.ts';

test('a name resolves in the family of the local address', () => {
  const families = ['127.0.0.6', '::6', undefined].map((address) => sourceOptions(address).family);
  assert.deepEqual(families, [4, 6, undefined]);
});
