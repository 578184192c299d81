// Starts the programs to measure: the built `fairway admission serve` (`npm run build` first), and the simulated API server for it.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { issue, newAuthority } from '../../src/apps/admission/authority.ts';
import type { FakeCluster } from './fake-api.ts';
import type { Target } from './load.ts';

export interface Fairway {
  readonly pid: number;
  readonly target: (path: string) => Target;
  /** The sum of a metric over all labels; undefined if it does not exist. */
  readonly metric: (name: string) => Promise<number | undefined>;
  /** Whether the server is ready. */
  readonly isReady: () => Promise<boolean>;
  readonly stop: () => Promise<void>;
}

export interface Setting {
  /** A simulated cluster. */
  readonly cluster?: FakeCluster;
  /** The kubeconfig of a real cluster. */
  readonly kubeconfig?: string;
  readonly flags?: readonly string[];
  /** Options of Node, such as a profile or a memory limit. */
  readonly nodeFlags?: readonly string[];
}

const cli = new URL('../../dist/fairway.js', import.meta.url).pathname;
const fakeApi = new URL('fake-api.ts', import.meta.url).pathname;
/** Long enough to copy the objects of a large cluster. */
const startMs = 300_000;

/** Starts the server with its own simulated cluster. Resolves when the server listens. */
export async function startFairway(setting: Setting): Promise<Fairway> {
  const { cluster, flags = [], nodeFlags = [] } = setting;
  const folder = mkdtempSync(join(tmpdir(), 'fairway-bench-'));
  const lifetime = { nowMs: Date.now(), lifetimeMs: 3_600_000 };
  const authority = await newAuthority(lifetime);
  const { cert, key } = await issue(authority, ['localhost'], lifetime);
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text);
    return join(folder, name);
  };
  write('rollouts.yml', 'production: {b-2: 100}\n');
  write('fairway.yml', 'remutateAfter: 0\n');
  const tls = ['--tls-cert', write('tls.crt', cert), '--tls-key', write('tls.key', key)];
  const api = cluster === undefined ? undefined : await startApi(write('cluster.json', JSON.stringify(cluster)));
  const where = api === undefined ? setting.kubeconfig : write('kubeconfig', kubeconfig(api.line));
  if (where === undefined) throw new Error('no cluster');
  const at = ['--listen', '127.0.0.1:0', '--metrics', '127.0.0.1:0', '--drain-delay', '0s'];
  const server = await start(
    [...nodeFlags, cli, 'admission', 'serve', '--config', folder, '--kubeconfig', where, ...at, ...tls, ...flags],
    (line) => line.includes('"msg":"serving"'),
  ).catch(async (error: unknown) => {
    await api?.end();
    throw error;
  });
  const { port, metricsPort } = JSON.parse(server.line) as { port: number; metricsPort: number };
  const ask = (what: string): Promise<Response> => fetch(`http://127.0.0.1:${metricsPort}/${what}`);
  return {
    pid: server.child.pid ?? 0,
    target: (path) => ({ host: '127.0.0.1', port, path, ca: authority.cert, serverName: 'localhost' }),
    metric: async (name) => sumOf(await (await ask('metrics')).text(), name),
    isReady: async () => (await ask('readyz')).ok,
    stop: async () => {
      await server.end();
      await api?.end();
      rmSync(folder, { recursive: true });
    },
  };
}

/** Starts the simulated API server. Its line is the port. */
export function startApi(setting: string): Promise<Started> {
  return start([fakeApi, setting], (line) => /^\d+$/.test(line));
}

interface Started {
  readonly child: ChildProcess;
  /** The line that was printed when it had started. */
  readonly line: string;
  readonly end: () => Promise<void>;
}

/** Runs Node. Resolves with the first matching line of its output; rejects if it exits or times out. */
async function start(args: readonly string[], isStarted: (line: string) => boolean): Promise<Started> {
  const child = spawn(process.execPath, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  const exited = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  const end = async (): Promise<void> => {
    child.stdin.end();
    child.kill('SIGTERM');
    await exited;
  };
  const { promise, resolve, reject } = Promise.withResolvers<string>();
  let log = '';
  const listen = (chunk: Buffer): void => {
    log = (log + chunk.toString('utf8')).slice(-10_000);
    const line = log.split('\n').slice(0, -1).find(isStarted);
    if (line !== undefined) resolve(line);
  };
  child.stdout.on('data', listen);
  child.stderr.on('data', listen);
  child.once('exit', () => reject(new Error(`${args.join(' ')} ended: ${log}`)));
  const timer = globalThis.setTimeout(() => reject(new Error(`${args.join(' ')} did not start: ${log}`)), startMs);
  try {
    return { child, line: await promise, end };
  } catch (error) {
    await end();
    throw error;
  } finally {
    clearTimeout(timer);
  }
}

export function kubeconfig(port: string): string {
  return JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [{ name: 'fake', cluster: { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'fake', user: {} }],
    contexts: [{ name: 'fake', context: { cluster: 'fake', user: 'fake' } }],
    'current-context': 'fake',
  });
}

function sumOf(text: string, name: string): number | undefined {
  const values = [...text.matchAll(new RegExp(`^${name}(?:\\{[^\\n]*\\})? (\\S+)$`, 'gm'))].map((found) =>
    Number(found[1]),
  );
  return values.length === 0 ? undefined : values.reduce((sum, value) => sum + value, 0);
}

/** Checks a condition ten times per second until it is true or a timeout has passed. */
export async function waitUntil(isSo: () => Promise<boolean>, what: string): Promise<void> {
  for (const untilMs = Date.now() + startMs; !(await isSo()); await setTimeout(100))
    if (Date.now() > untilMs) throw new Error(`${what} did not come`);
}
