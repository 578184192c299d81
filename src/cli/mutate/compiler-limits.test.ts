import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { compilerLimits } from './compiler-limits.ts';

for (const [bytes, version, isLimited] of [
  [10e6, '14.6.202.34-node.59', true],
  [50e6, '14.6.202.34-node.59', false],
  [50e3, '14.6.202.34-node.59', false],
  [10e6, '12.4.254.21-node.33', false],
] as const)
  test(`V8 ${version} gets ${isLimited ? 'limits' : 'no limits'} for ${bytes} bytes`, () =>
    assert.equal(compilerLimits(bytes, version).length > 0, isLimited));

test('this V8 accepts its limits', () => {
  const flags = compilerLimits(10e6, process.versions.v8);
  const { status, stderr } = spawnSync(process.execPath, [...flags, '--eval', '0'], { encoding: 'utf8' });
  assert.deepEqual([status, stderr], [0, '']);
});
