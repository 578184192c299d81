// Starts one pod on loopback: the agent and its Envoy as processes. The application and other services are servers of
// the test. Every scene has its own ports. Processes are killed by their ID at the end of the test.
import { type ChildProcess, spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs';
import { createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { agentFile } from '../rig/fairway-command.ts';
import { type Ports, writeBootstrap } from './bootstrap.ts';
import { type EnvoyVersion, envoyBinary } from './parts.ts';

export interface SceneOptions {
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  /** Fields of ProxyConfig. */
  readonly config?: Readonly<Record<string, string | number | object>>;
  readonly version?: EnvoyVersion;
  /** The built agent. Default: the sources on Node. */
  readonly agent?: string;
  /** Called before the agent starts. */
  readonly prepare?: (scene: Pick<Scene, 'folder' | 'ports'>) => void;
}

export interface Scene {
  readonly folder: string;
  readonly ports: Ports;
  readonly agent: Agent;
  /** Starts another agent in the same folder, with the same ports. */
  readonly startAgain: () => Agent;
  readonly accessLog: () => readonly string[];
  /** Envoy's process ID, from the agent's PID file. */
  readonly envoyPid: () => number;
}

export interface Agent {
  readonly process: ChildProcess;
  /** Log lines, parsed. */
  readonly log: () => readonly LogEntry[];
  readonly output: () => string;
  readonly ended: Promise<{ readonly code: number | null; readonly signal: string | null; readonly atMs: number }>;
}

export interface LogEntry {
  readonly msg: string;
  readonly level: string;
  readonly [field: string]: unknown;
}

/** The time limit of each test. */
export const timeLimit = { timeout: 180_000 };

/** Starts a pod, and does not wait until it is ready. */
export async function startScene(t: Pick<TestContext, 'after'>, options: SceneOptions = {}): Promise<Scene> {
  const folder = mkdtempSync(join(tmpdir(), 'envoy-scene-'));
  const agents: Agent[] = [];
  t.after(async () => {
    for (const { process: child, ended } of agents) {
      child.kill('SIGKILL');
      await ended;
      killLeftEnvoy(folder);
      child.stdout?.destroy();
      child.stderr?.destroy();
    }
    rmSync(folder, { recursive: true, force: true });
  });
  const [admin = 0, inbound = 0, outbound = 0, envoyStatus = 0, prometheus = 0, status = 0, app = 0, elsewhere = 0] =
    await freePorts(8);
  const ports: Ports = { admin, inbound, outbound, envoyStatus, prometheus, status, app, elsewhere };
  const bootstrap = writeBootstrap(folder, ports);
  options.prepare?.({ folder, ports });
  const startAgain = (): Agent => {
    const agent = startAgent({ folder, ports, bootstrap, options });
    agents.push(agent);
    return agent;
  };
  const envoyPid = (): number =>
    (JSON.parse(readFileSync(join(folder, 'config', 'envoy.pid'), 'utf8')) as { pid: number }).pid;
  const accessLog = (): readonly string[] =>
    readFileSync(join(folder, 'access.log'), 'utf8').split('\n').filter(Boolean);
  return { folder, ports, agent: startAgain(), startAgain, accessLog, envoyPid };
}

interface Place {
  readonly folder: string;
  readonly ports: Ports;
  readonly bootstrap: string;
  readonly options: SceneOptions;
}

function startAgent({ folder, ports, bootstrap, options }: Place): Agent {
  const config = {
    binaryPath: envoyBinary(options.version),
    configPath: join(folder, 'config'),
    customConfigFile: bootstrap,
    proxyAdminPort: ports.admin,
    statusPort: ports.status,
    concurrency: 1,
    ...options.config,
  };
  const env = {
    PATH: process.env['PATH'],
    NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
    PROXY_CONFIG: JSON.stringify(config),
    ENVOY_STATUS_PORT: String(ports.envoyStatus),
    ENVOY_PROMETHEUS_PORT: String(ports.prometheus),
    FAIRWAY_TERMINATION_LOG: join(folder, 'termination-log'),
    FILE_MOUNTED_CERTS: 'true', // this scene has no CA
    ...options.env,
  };
  const args = ['proxy', 'sidecar', '--log_as_json', '--proxyLogLevel=error', ...(options.args ?? [])];
  const child = spawn(...commandOf(args, options.agent), { cwd: folder, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const chunks: Buffer[] = [];
  for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  const ended = new Promise<Awaited<Agent['ended']>>((resolve) => {
    child.on('exit', (code, signal) => resolve({ code, signal, atMs: performance.now() }));
  });
  const output = (): string => Buffer.concat(chunks).toString('utf8');
  const log = (): LogEntry[] =>
    output()
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line) as LogEntry);
  return { process: child, log, output, ended };
}

function commandOf(args: readonly string[], file = process.env['FAIRWAY_AGENT'] ?? agentFile): [string, string[]] {
  return /\.(?:ts|c?js)$/.test(file) ? [process.execPath, [file, ...args]] : [file, [...args]];
}

/**
 * Kills an Envoy that the agent left behind. It keeps the agent's output open, and this process would wait for that.
 */
function killLeftEnvoy(folder: string): void {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
    try {
      const args = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
      const isInFolder =
        readlinkSync(`/proc/${pid}/cwd`) === folder || args.some((arg) => arg.startsWith(`${folder}/`));
      if (isInFolder) process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has exited meanwhile.
    }
}

/**
 * Above Istio's ports, and below two other ranges. The rigs' ports begin at 23,000, and are free for a moment between two
 * test files. Those that the kernel assigns to outgoing connections could be taken before they are used.
 */
const portRange = { first: 16_000, count: 7_000 } as const;

/** Returns free ports of loopback, each only once. */
export async function freePorts(count: number): Promise<number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = portRange.first + Math.floor(Math.random() * portRange.count);
    if ((await reserve(port)) && (await isFree(port))) ports.push(port);
  }
  return ports;
}

/** An abstract socket is the lock, so it also holds for other test processes, and ends with this one. */
function reserve(port: number): Promise<boolean> {
  const lock = createServer().unref();
  return new Promise((resolve) => {
    lock.once('error', () => resolve(false));
    lock.listen(`\0fairway-test-port-${port}`, () => resolve(true));
  });
}

function isFree(port: number): Promise<boolean> {
  const server = createServer((socket: Socket) => socket.destroy());
  return new Promise((resolve) => {
    server.once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}

/** Waits until a condition is met, and checks it every 10 ms. The long default time-out is for slow machines. */
export async function until(what: string, isMet: () => boolean | Promise<boolean>, withinMs = 120_000): Promise<void> {
  const endMs = performance.now() + withinMs;
  while (!(await isMet())) {
    if (performance.now() > endMs) throw new Error(`not within ${withinMs} ms: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
}

export function hasLogged(agent: Agent, message: string): () => boolean {
  return () => agent.log().some(({ msg }) => msg === message);
}

/** Waits until the agent has logged that the proxy is ready. */
export async function waitUntilReady({ agent }: Scene): Promise<void> {
  await until('the proxy is ready', () => hasLogged(agent, 'proxy is ready')() || agent.process.exitCode !== null);
  if (agent.process.exitCode !== null) throw new Error(`the agent ended:\n${agent.output()}`);
}
