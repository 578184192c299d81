import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeFiles } from './files.ts';

test('with a limit, only small regular files are read', (t) => {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-files-'));
  t.after(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  writeFileSync(at('small'), 'abc');
  writeFileSync(at('large'), 'abcd');
  symlinkSync('small', at('link'));
  execFileSync('mkfifo', [at('pipe')]);
  const read = (path: string) => nodeFiles.read(path, 3);
  assert.deepEqual([at('small'), at('link')].map(read), ['abc', 'abc']);
  for (const path of [at('large'), at('pipe'), folder, '/dev/null', '/dev/zero'])
    assert.equal(read(path), undefined, path);
});
