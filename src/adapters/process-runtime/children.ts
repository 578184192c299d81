// Starts, signals and waits for child processes. Each child has its own process group: Ctrl-C in the terminal then
// reaches only fairway, and a signal to the group reaches all descendants of the child.
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';

/** The PATH for setpriv, unshare, nsenter, mount and ip. */
export const systemPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** A tool's absolute path, because tools are started with the container's environment and its PATH. */
export function toolPath(name: string): string {
  const folder = systemPath.split(':').find((candidate) => existsSync(join(candidate, name)));
  return folder === undefined ? name : join(folder, name);
}

/** Node has no numbers for real-time signals. The C libraries of Linux start them at 34. */
const firstRealTime = 34;
const lastRealTime = 64;

/** The number of `SIGTERM`, `SIGRTMIN+3`, `SIGRTMAX-1`, …; undefined for an unknown signal. */
export function signalNumber(name: string): number | undefined {
  const realTime = /^SIGRT(MIN|MAX)(?:([+-])(\d+))?$/.exec(name);
  if (realTime === null) return constants.signals[name as NodeJS.Signals];
  const offset = Number(realTime[3] ?? 0) * (realTime[2] === '-' ? -1 : 1);
  return (realTime[1] === 'MIN' ? firstRealTime : lastRealTime) + offset;
}

/** The exit code; 128 + n after signal n, and 127 if the program could not be started. */
export async function exitCodeOf(child: ChildProcess): Promise<number> {
  const { promise, resolve } = Promise.withResolvers<number>();
  child.once('error', () => resolve(127));
  child.once('exit', (code, signal) => resolve(code ?? 128 + (signal === null ? 0 : constants.signals[signal])));
  return await promise;
}

/** Reads a stream to its end. */
export async function textOf(stream: Readable): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of stream) chunks.push(Buffer.from(chunk as Uint8Array));
  return Buffer.concat(chunks).toString('utf8').trim();
}

/** Runs a program to its end. Rejects with its stderr if it fails. */
export async function runTool(argv: readonly string[], input = ''): Promise<void> {
  const [program = '', ...args] = argv;
  const child = spawn(program, args, { env: { PATH: systemPath }, stdio: ['pipe', 'ignore', 'pipe'], detached: true });
  child.stdin.on('error', () => undefined);
  child.stdin.end(input);
  const [code, message] = await Promise.all([exitCodeOf(child), textOf(child.stderr)]);
  if (code !== 0) throw new Error(`${program}: ${message === '' ? `exit status ${code}` : message}`);
}

/** The process ids of a process's children. */
export function childrenOf(parent: number): readonly number[] {
  const all = readdirSync('/proc').filter((name) => /^\d+$/.test(name));
  return all.map(Number).filter((pid) => parentOf(pid) === parent);
}

function parentOf(pid: number): number | undefined {
  try {
    return Number(readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ')[1]);
  } catch {
    return undefined; // the process has ended
  }
}

/** Does nothing if the group has ended. */
export function signalGroup(pid: number | undefined, signal: number): void {
  if (pid !== undefined) signalProcess(-pid, signal);
}

export function signalProcess(pid: number, signal: number): void {
  try {
    process.kill(pid, signal);
  } catch (error) {
    if (!(error instanceof Error && 'code' in error && error.code === 'ESRCH')) throw error;
  }
}
