// Measures an agent beside a real Envoy: the time to start, and the memory when it is ready, after many readiness
// checks, and of a second copy.
import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { get, Agent as HttpAgent } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as textOf } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import { setTimeout as pause } from 'node:timers/promises';
import { getOnce } from './load.ts';
import { freePorts, type Scene, type SceneOptions, startScene, until } from './scene.ts';

const settlesWithinMs = 60_000;
/** The goal for the resident memory of an agent. */
export const goalMb = 64;
/** The goal for the memory that each further agent adds to a node. */
export const furtherGoalMb = 12;

export interface Measured {
  /** Time from the start of the process to the start of Envoy. */
  readonly startMs: number;
  /** CPU time of the agent from its start to its exit, with an Envoy that exits at once. */
  readonly startCpuMs: number;
  readonly readyMs: number;
  readonly rssReadyMb: number;
  readonly rss5kMb: number;
  readonly rss25kMb: number;
  readonly pssMb: number;
  readonly pssFurtherMb: number;
}

/** The agent's program, and its settings. */
export type Measuring = Pick<SceneOptions, 'env' | 'config'> & { readonly agent: string };

export async function measureAgent(t: Pick<TestContext, 'after'>, options: Measuring): Promise<Measured> {
  const starts: Start[] = [];
  for (let i = 0; i < 5; i++) starts.push(await startOnce(options));
  const startMs = Math.min(...starts.map(({ ms }) => ms));
  const startCpuMs = Math.min(...starts.map(({ cpuMs }) => cpuMs));
  const startedMs = performance.now();
  const scene = await startScene(t, options);
  await answersReady(scene);
  const readyMs = performance.now() - startedMs;
  const pid = scene.agent.process.pid ?? 0;
  const rssReadyMb = memory(pid, 'Rss');
  await poll(scene, 5000);
  const rss5kMb = memory(pid, 'Rss');
  await poll(scene, 20_000);
  const rss25kMb = await settled(() => memory(pid, 'Rss'), Math.min(rss5kMb * 1.02, goalMb));
  const pssMb = memory(pid, 'Pss');
  const further = [await startScene(t, options), await startScene(t, options), await startScene(t, options)];
  await Promise.all(further.map(answersReady));
  const pssFurtherMb = await settled(() => meanPrivateMb(further), furtherGoalMb);
  return rounded({ startMs, startCpuMs, readyMs, rssReadyMb, rss5kMb, rss25kMb, pssMb, pssFurtherMb });
}

interface Start {
  readonly ms: number;
  readonly cpuMs: number;
}

/** Starts the agent with an Envoy that writes a file and exits. The shell reports the agent's CPU time. */
async function startOnce({ agent, env, config: more }: Measuring): Promise<Start> {
  const folder = mkdtempSync(join(tmpdir(), 'agent-start-'));
  const binaryPath = join(folder, 'envoy');
  writeFileSync(binaryPath, `#!/bin/sh\n: >${folder}/began\n`, { mode: 0o755 });
  const [statusPort = 0, adminPort = 0] = await freePorts(2);
  const config = {
    customConfigFile: '/dev/null',
    binaryPath,
    configPath: folder,
    statusPort,
    proxyAdminPort: adminPort,
    ...more,
  };
  const settings = { ...env, PROXY_CONFIG: JSON.stringify(config), FILE_MOUNTED_CERTS: 'true' };
  const counted = '"$0" proxy sidecar >/dev/null 2>&1 & wait $!; times';
  const startedMs = Date.now();
  const child = spawn('/bin/sh', ['-c', counted, agent], {
    cwd: folder,
    env: settings,
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  const output = await textOf(child.stdout);
  const { mtimeMs } = statSync(join(folder, 'began'));
  rmSync(folder, { recursive: true });
  return { ms: mtimeMs - startedMs, cpuMs: cpuOfChildren(output) };
}

/** The second line of the shell's `times`: `0m0.050s 0m0.010s`. */
function cpuOfChildren(output: string): number {
  const [, children = ''] = output.trim().split('\n');
  return [...children.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
    (ms, [, m, s]) => ms + Number(m) * 60_000 + Number(s) * 1000,
    0,
  );
}

/** Waits until the readiness check succeeds. Unlike the log, it is the same for every agent. */
export async function answersReady({ ports }: Scene): Promise<void> {
  const ready = (): Promise<boolean> =>
    getOnce(ports.status, '/healthz/ready').then(
      () => true,
      () => false,
    );
  await until('the proxy is ready', ready, 60_000);
}

async function poll({ ports }: Scene, times: number): Promise<void> {
  const agent = new HttpAgent({ keepAlive: true, maxSockets: 4 });
  const one = (): Promise<void> =>
    new Promise((resolve, reject) => {
      get({ host: '127.0.0.1', port: ports.status, path: '/healthz/ready', agent }, (response) => {
        response.resume();
        response.on('end', resolve);
      }).on('error', reject);
    });
  for (let done = 0; done < times; done += 4) await Promise.all([one(), one(), one(), one()]);
  agent.destroy();
  await getOnce(ports.status, '/stats/prometheus');
}

/**
 * The runtime returns unused memory within seconds after the readiness checks, so this waits for it.
 * On a busy machine, an agent answers more such checks while Envoy starts.
 */
async function settled(readMb: () => number, expectedMb: number): Promise<number> {
  const endMs = performance.now() + settlesWithinMs;
  let mb = readMb();
  for (; mb > expectedMb && performance.now() < endMs; mb = readMb()) await pause(500);
  return mb;
}

/** A further agent adds its private pages to the PSS of all. The sum itself also changes with the first agent's heap. */
function meanPrivateMb(scenes: readonly Scene[]): number {
  const pids = scenes.map(({ agent }) => agent.process.pid ?? 0);
  return pids.reduce((sum, pid) => sum + memory(pid, 'Private_Clean') + memory(pid, 'Private_Dirty'), 0) / pids.length;
}

function memory(pid: number, kind: 'Rss' | 'Pss' | 'Private_Clean' | 'Private_Dirty'): number {
  const text = readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8');
  return Number(new RegExp(`^${kind}: +(\\d+) kB`, 'm').exec(text)?.[1]) / 1024;
}

function rounded<T extends object>(values: T): T {
  return Object.fromEntries(
    Object.entries(values).map(([name, value]) => [name, Math.round(Number(value) * 10) / 10]),
  ) as T;
}
