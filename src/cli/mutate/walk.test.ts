import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { filesBelow } from './walk.ts';

test('of the files without an extension, only Kustomization is read', (t) => {
  const cwd = mkdtempSync(join(tmpdir(), 'fairway-walk-'));
  t.after(() => rmSync(cwd, { recursive: true }));
  for (const name of ['Kustomization', 'Makefile', 'web.yaml']) writeFileSync(join(cwd, name), '');
  assert.deepEqual(filesBelow('.', { cwd, env: {} }), ['Kustomization', 'web.yaml']);
});
