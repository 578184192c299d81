import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { serveGrpc } from './server.ts';

test('other users cannot enter the new folder of a socket', async (t) => {
  const root = mkdtempSync(join(tmpdir(), 'fairway-grpc-'));
  t.after(() => rmSync(root, { recursive: true }));
  const server = await serveGrpc(join(root, 'secrets/sds/socket'), () => assert.fail());
  server.end();
  assert.equal(statSync(join(root, 'secrets/sds')).mode & 0o007, 0);
});
