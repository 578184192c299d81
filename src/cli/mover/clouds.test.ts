import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { openClouds } from './clouds.ts';

const cwd = mkdtempSync(join(tmpdir(), 'fairway-clouds-'));
after(() => rmSync(cwd, { recursive: true }));
for (const id of ['any', 'eu-1', 'test']) {
  mkdirSync(join(cwd, id));
  writeFileSync(join(cwd, id, 'mesh-group'), 'shop/web\n');
  if (id !== 'any') writeFileSync(join(cwd, id, 'mesh-cluster'), `${id}\n`);
}

test('a mover does not list the machines of other clusters', async () => {
  const cloud = await openClouds(['folder:.'], { cwd, env: {} }, 'eu-1');
  assert.deepEqual((await cloud.list()).map(({ id }) => id).toSorted(), ['any', 'eu-1']);
});

test('a mover without the name of its cluster opens no cloud', () =>
  assert.rejects(openClouds(['folder:.'], { cwd, env: {} }), /--machines needs --cluster/));
