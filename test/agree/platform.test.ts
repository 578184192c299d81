// Compares the metadata and locality that Istio's code and ours read from cloud metadata servers. Needs root, for a
// network namespace.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { istioSource } from '../istio/chart.ts';
import { goProgram } from '../rig/build.ts';
import { clouds } from './platform-cases.ts';

const template = join(istioSource(), 'tools/packaging/common/envoy_bootstrap.json');

interface PlatformResult {
  readonly what: string;
  readonly istio: unknown;
  readonly ours: unknown;
}

test('metadata and locality of each cloud are the same as in Istio', { timeout: 300_000 }, () => {
  const scene = join(import.meta.dirname, 'platform-scene.ts');
  const inside = 'ip link set lo up && ip addr add 169.254.169.254/32 dev lo && exec "$@"';
  const program = [process.execPath, scene, goProgram('agree/istio-bootstrap'), template];
  const { status, stdout, stderr } = spawnSync('unshare', ['--net', 'sh', '-c', inside, 'sh', ...program], {
    encoding: 'utf8',
  });
  assert.equal(status, 0, stderr);
  const results = stdout
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as PlatformResult);
  assert.deepEqual(
    results.map(({ what }) => what),
    clouds.map(({ what }) => what),
  );
  for (const { what, istio, ours } of results) assert.deepEqual(ours, istio, what);
  assert.match(JSON.stringify(results[0]), /eu-west-1b/);
});
