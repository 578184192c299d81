import assert from 'node:assert/strict';
import { test } from 'node:test';
import { dayMs } from '../../core/std/duration.ts';
import type { ClusterRequest } from '../../ports/cluster.ts';
import { writeHold } from './write-hold.ts';

const hold = { namespace: 'shop', revision: 'a-1', untilMs: 40 * dayMs, because: 'x' };
const stored = { metadata: { creationTimestamp: '1970-01-01T00:00:00Z' } };

for (const [what, statuses, expected] of [
  ['recreates the ConfigMap', [409, 200, 201], /^dry-run DELETE POST done$/],
  ['keeps the old hold if the new one would be rejected', [403], /^dry-run UsageError: the hold keeps its old end/],
  ['continues if the old hold is gone already', [409, 404, 201], /^dry-run DELETE POST done$/],
  ['repeats a failed creation', [409, 200, 403, 500, 201], /^dry-run DELETE POST POST POST done$/],
  ['accepts a creation whose answer was lost', [409, 200, 504, 409], /^dry-run DELETE POST POST done$/],
  [
    'says that the old hold may be gone',
    [409, 504],
    /^dry-run DELETE TransientError: .* may have deleted the old hold/,
  ],
  ['says that the old hold is gone', [409, 200], /^dry-run DELETE( POST){6} TransientError: the old hold is deleted/],
] as const)
  test(`a renewal beyond 30 days ${what}`, async () => {
    const requests: string[] = [];
    const send = ({ method, path }: ClusterRequest) => {
      const status = statuses[requests.length] ?? 500;
      requests.push(path.includes('dryRun') ? 'dry-run' : method);
      return Promise.resolve({ status, body: status === 409 ? { reason: 'AlreadyExists' } : {} });
    };
    const written = writeHold({ send }, hold, { stored, isActive: true }, () => Promise.resolve());
    const result = await written.then(() => 'done', String);
    assert.match([...requests, result].join(' '), expected);
  });

test('a hold is not written into a ConfigMap that is being deleted', async () => {
  const earlier = { stored: { metadata: { deletionTimestamp: '1970-01-01T00:00:00Z' } }, isActive: false };
  const written = writeHold({ send: () => assert.fail() }, hold, earlier, () => Promise.resolve());
  await assert.rejects(written, /shop\/fairway-hold of an earlier hold is being deleted/);
});

for (const [status, hint] of [
  [403, /the role `edit`/],
  [422, /remove the cause/],
] as const)
  test(`the hint for a hold that is rejected with ${status} matches ${hint}`, async () => {
    const cluster = { send: () => Promise.resolve({ status, body: {} }) };
    const written = writeHold(cluster, hold, { stored: undefined, isActive: false }, () => Promise.resolve());
    await assert.rejects(written, { hint });
  });
