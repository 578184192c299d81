import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TransientError } from '../../core/std/errors.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { postPod } from './post-dry-run.ts';
import { warnOfSkippedChecks } from './warn-of-skipped-checks.ts';

const finding = { code: 'hold-ignored', severity: 'error', message: '' } as const;
const check = (cluster: ApiServer) => postPod(cluster, 'shop', {}).then(() => [finding]);
const skipped = 'a check was skipped: POST /api/v1/namespaces/shop/pods?dryRun=All: HTTP';

for (const [status, message, failures, expected] of [
  [500, 'etcdserver: request timed out', 9, [`${skipped} 500: etcdserver: request timed out`]],
  [429, 'too many requests', 9, [`${skipped} 429: too many requests`]],
  [500, 'etcdserver: request timed out', 2, []],
  [500, 'Internal error occurred: failed calling webhook "a"', 9, []],
  [403, 'forbidden', 9, []],
] as const)
  test(`${failures} times HTTP ${status} "${message}" gives ${expected.length} warnings, also in nested checks`, async () => {
    let sent = 0;
    const send = async () => (sent++ < failures ? { status, body: { message } } : { status: 201, body: {} });
    const [first, ...rest] = await warnOfSkippedChecks({ send }, (outer) => warnOfSkippedChecks(outer, check));
    assert.deepEqual([first, rest.map((each) => each.message)], [finding, expected]);
  });

const reset = () => Promise.reject(new TransientError('connection reset'));
const read = (cluster: ApiServer) => cluster.send({ method: 'GET', path: '/a' }).then(() => []);
for (const [what, send, ofCaller, expected] of [
  ['an expired login', async () => ({ status: 401, body: {} }), read, 'GET /a: HTTP 401'],
  [
    'an internal error',
    async () => ({ status: 500, body: { message: 'Internal error' } }),
    read,
    'GET /a: HTTP 500: Internal error',
  ],
  ['an error that the check throws', reset, read, 'connection reset'],
  ['an error that the check ignores', reset, (cluster: ApiServer) => read(cluster).catch(() => []), 'connection reset'],
] as const)
  test(`${what} gives a warning`, async () => {
    const messages = (await warnOfSkippedChecks<ApiServer>({ send }, ofCaller)).map(({ message }) => message);
    assert.deepEqual(messages, [`a check was skipped: ${expected}`]);
  });
