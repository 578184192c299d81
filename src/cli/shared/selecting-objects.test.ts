import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ApiServer } from '../../ports/cluster.ts';
import { readSelectingFor } from './selecting-objects.ts';

const answering = (status: number): ApiServer => ({
  send: async ({ path }) => ({ status: path.includes('/istio-system/') ? status : 200, body: { items: [] } }),
});

test('the configuration of the whole mesh is skipped only if the account may not read it', async () => {
  assert.deepEqual(await readSelectingFor(answering(403), 'shop', []), []);
  await assert.rejects(readSelectingFor(answering(500), 'shop', []), /HTTP 500/);
});
