import assert from 'node:assert/strict';
import { test } from 'node:test';
import { sourceOptions } from './source-options.ts';

test('a name resolves in the family of the local address', () => {
  const families = ['127.0.0.6', '::6', undefined].map((address) => sourceOptions(address).family);
  assert.deepEqual(families, [4, 6, undefined]);
});

test('localhost resolves without the threads of lookups, which hang while DNS is down', async () => {
  const found: unknown[] = [];
  for (const options of [{ all: true }, { family: 6 }])
    sourceOptions(undefined).lookup('localhost', options, (_error, address) => found.push(address));
  await new Promise((resolve) => process.nextTick(resolve));
  const both = [
    { address: '127.0.0.1', family: 4 },
    { address: '::1', family: 6 },
  ];
  assert.deepEqual(found, [both, '::1']);
});
