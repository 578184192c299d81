import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { processElector } from './elector.ts';

for (const [read, write, errors] of [
  [404, 201, 0],
  [404, 409, 0],
  [404, 404, 1],
  [403, 201, 1],
] as const)
  test(`HTTP ${read} for reading the Lease and ${write} for writing it log ${errors} errors`, async () => {
    const lines: string[] = [];
    const send: ApiServer['send'] = async ({ method }) => ({ status: method === 'GET' ? read : write, body: {} });
    const log = { error: (_: object, message: string) => lines.push(message) };
    await processElector({ cluster: { send }, log, nowMs: () => 0 }, { namespace: 'a', lease: 'b' }).renew();
    assert.deepEqual(lines, Array(errors).fill('cannot use the Lease'));
  });
