import assert from 'node:assert/strict';
import { test } from 'node:test';
import { placeAt } from './place.ts';

for (const address of [
  'htps://me:secret@store.test/mesh',
  's3://me:secret@bucket/mesh',
  'https://me:12/secret@store.test/mesh',
  'https://me:a/secret@store.test/mesh',
  'https://me:secret@store.test:44e/mesh',
])
  test(`the error for ${address} does not contain the password`, async () => {
    const { name, get } = placeAt(address);
    assert.doesNotMatch(name, /secret/);
    await assert.rejects(
      get('root.json'),
      ({ message }: Error) => /not a valid HTTP/.test(message) && !/secret/.test(message),
    );
  });
