import assert from 'node:assert/strict';
import { test } from 'node:test';
import { gceCloud } from './gce.ts';

test('a failed connection names the server', async () => {
  const cloud = gceCloud('p', { GCE_METADATA_HOST: '127.0.0.1:2' });
  await assert.rejects(cloud.list(), /127\.0\.0\.1:2: connect ECONNREFUSED/);
});
