import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

test('the names of unknown revisions are not kept', () => {
  const script = `import { proxyVersions } from '${import.meta.resolve('./versions.ts')}';
    const { versionOf } = proxyVersions(undefined);
    for (let i = 0; i < 10_000; i++) versionOf(i + 'x'.repeat(10_000));`;
  const flags = ['--max-old-space-size=50', '--input-type=module'];
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', script], { encoding: 'utf8' });
  assert.equal(status, 0, stderr);
});
