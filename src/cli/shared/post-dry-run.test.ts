import assert from 'node:assert/strict';
import { test } from 'node:test';
import { postPod } from './post-dry-run.ts';

for (const [message, failures, status, requests] of [
  ['etcdserver: request timed out', 2, 201, 3],
  ['etcdserver: request timed out', 9, 500, 3],
  ['Internal error occurred: failed calling webhook "a": context deadline exceeded', 1, 500, 1],
] as const)
  test(`a dry run that fails ${failures} times with "${message}" is sent ${requests} times`, async () => {
    let sent = 0;
    const send = async () => (sent++ < failures ? { status: 500, body: { message } } : { status: 201, body: {} });
    assert.deepEqual([(await postPod({ send }, 'shop', {})).status, sent], [status, requests]);
  });
