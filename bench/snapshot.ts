// Measures `fairway snapshot` and `fairway status` (the built command, `npm run build` first) for a simulated cluster with 50,000 pods: the size of the file, the time,
// and the peak memory. Deployments keep ten old ReplicaSets, as in Kubernetes.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Row } from './measure.ts';
import { kubeconfig, startApi } from './parts/server.ts';

export const title = 'snapshot';

const cluster = { deployments: 10_000, replicaSetsEach: 11, podsEach: 5, configMaps: {} };

export async function run(): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-bench-'));
  const setting = join(folder, 'cluster.json');
  writeFileSync(setting, JSON.stringify(cluster));
  const api = await startApi(setting);
  try {
    const access = join(folder, 'kubeconfig');
    writeFileSync(access, kubeconfig(api.line));
    writeFileSync(join(folder, 'rollouts.yml'), 'production: {1-26-0: 100}\n');
    const snapshot = rowsOf(['snapshot', '--kubeconfig', access]);
    const status = rowsOf(['status', '--kubeconfig', access, '--config', folder]);
    return [
      snapshot('whole process', 'ms'),
      snapshot('peak memory', 'peakMb', 300),
      snapshot('size of the file', 'sizeMb', 20),
      status('status, whole process', 'ms', 10_000),
      status('status, peak memory', 'peakMb', 300),
    ];
  } finally {
    await api.end();
    rmSync(folder, { recursive: true });
  }
}

function rowsOf(args: readonly string[]): (name: string, key: keyof Measured, goalMs?: number) => Row {
  const [first, middle] = Array.from({ length: 3 }, () => measure(args)).sort((a, b) => a.ms - b.ms);
  return (name, key, goalMs) => ({
    name: `50,000 pods, 10,000 Deployments: ${name}`,
    coldMs: first?.[key] ?? Number.NaN,
    medianMs: middle?.[key] ?? Number.NaN,
    ...(goalMs === undefined ? {} : { goalMs }),
    unit: key === 'ms' ? 'ms' : 'MB',
  });
}

interface Measured {
  readonly ms: number;
  readonly peakMb: number;
  readonly sizeMb: number;
}

function measure(args: readonly string[]): Measured {
  const startedMs = performance.now();
  const command = ['-f', '%M', process.execPath, 'dist/fairway.js', ...args];
  const { status, stdout, stderr } = spawnSync('/usr/bin/time', command, { maxBuffer: 2 ** 28 });
  const ms = performance.now() - startedMs;
  if (status !== 0) throw new Error(`fairway ${args[0]} failed: ${stderr.toString().slice(0, 500)}`);
  const peakMb = Number(stderr.toString().trim().split('\n').at(-1)) / 1000;
  return { ms, peakMb, sizeMb: stdout.length / 1e6 };
}
