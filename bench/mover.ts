// Measures the leader of the mover (the built command, `npm run build` first) in a simulated cluster with 150,000 pods, which all wait for
// their date. It has the options of its Deployment.
import { spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { memoryOptions } from '../src/core/admission/install/index.ts';
import type { Row } from './measure.ts';
import { cpuSeconds, memoryOf } from './parts/process-stat.ts';
import { kubeconfig, startApi, waitUntil } from './parts/server.ts';

export const title = 'mover, 150,000 pods of 30,000 Deployments';

const cluster = { deployments: 30_000, replicaSetsEach: 11, podsEach: 5, configMaps: {} };

export async function run(): Promise<Row[]> {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-bench-'));
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  write('rollouts.yml', 'production: {1-26-0: 100}\n');
  write('fairway.yml', 'mover: {pace: deadline}\n');
  const api = await startApi(write('cluster.json', JSON.stringify(cluster)));
  const flags = ['--config', folder, '--kubeconfig', write('kubeconfig', kubeconfig(api.line)), '--metrics-port', '0'];
  const mover = spawn(process.execPath, [...memoryOptions.split(' '), 'dist/fairway.js', 'mover', 'serve', ...flags]);
  let log = '';
  mover.stderr.on('data', (chunk: Buffer) => (log += String(chunk)));
  try {
    return await measure(mover.pid ?? 0, () => log);
  } catch (cause) {
    throw new Error(`the mover's log: ${log}`, { cause });
  } finally {
    mover.kill('SIGKILL');
    await api.end();
    rmSync(folder, { recursive: true });
  }
}

async function measure(pid: number, log: () => string): Promise<Row[]> {
  await waitUntil(async () => log().includes('is the leader'), 'the election');
  const cached = { ...row('memory of the process with its watch cache', memoryOf(pid).residentMb, 'MB'), goalMs: 256 };
  const metrics = `http://127.0.0.1:${/"port":(\d+)/.exec(log())?.[1]}/metrics`;
  await waitUntil(async () => (await (await fetch(metrics)).text()).includes('"} 150000'), 'the progress');
  const before = cpuSeconds(pid);
  await setTimeout(20_000);
  return [
    cached,
    { ...row('peak memory while the leader reads the progress', memoryOf(pid).peakMb, 'MB'), goalMs: 512 },
    row('processor time of passes per second', (cpuSeconds(pid) - before) * 50, 'ms'),
  ];
}

const row = (name: string, value: number, unit: 'MB' | 'ms'): Row => ({ name, coldMs: value, medianMs: value, unit });
