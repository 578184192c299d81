// Starts and stops background programs, which continue to run after the command. Each has a session, a log and a pid
// file. The pid file also contains the start time of the process, to detect a reused process id.
import { spawn } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { layout } from './layout.ts';

const termTimeoutMs = 5_000;
const readyTimeoutMs = 180_000;

/** For programs in Go that no test measures: they use more memory, and less processor time for collecting garbage. */
export const rareCollections = { GOGC: '400' } as const;

interface StartOptions {
  /** Added to the environment of this process. */
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
}

/** Starts `command` in the background under `name`; its output goes to `log/name`. */
export function start(name: string, command: readonly string[], { env, cwd }: StartOptions = {}): void {
  mkdirSync(layout.pids, { recursive: true });
  mkdirSync(layout.logs, { recursive: true });
  const [program = '', ...args] = command;
  const log = openSync(join(layout.logs, name), 'a');
  const stdio = ['ignore', log, log] as const;
  const environment = { ...rareCollections, ...process.env, ...env };
  const child = spawn(program, args, { detached: true, stdio: [...stdio], cwd, env: environment });
  closeSync(log);
  if (child.pid === undefined) throw new Error(`cannot start ${program}`);
  child.unref();
  writeFileSync(pidFile(name), `${child.pid} ${startTime(child.pid) ?? ''}`);
}

/** Sends TERM, and KILL after five seconds. Does nothing if the program is not running. */
export async function stop(name: string): Promise<void> {
  const pid = runningPid(name);
  if (pid !== undefined) await end(pid);
  rmSync(pidFile(name), { force: true });
}

/** The names of programs that were started and not stopped yet. */
export function started(): readonly string[] {
  return existsSync(layout.pids) ? readdirSync(layout.pids).sort() : [];
}

/** The process id of a program; undefined if it is not running. */
export function runningPid(name: string): number | undefined {
  if (!existsSync(pidFile(name))) return undefined;
  const [pid = '', since = ''] = readFileSync(pidFile(name), 'utf8').split(' ');
  return since !== '' && startTime(Number(pid)) === since ? Number(pid) : undefined;
}

/**
 * Calls `isReady` four times per second. Throws an error with the end of the log after three minutes, or when the
 * program has ended.
 */
export async function waitFor(name: string, isReady: () => boolean | Promise<boolean>): Promise<void> {
  const deadline = Date.now() + readyTimeoutMs;
  while (!(await isReady())) {
    const hasEnded = existsSync(pidFile(name)) && runningPid(name) === undefined;
    if (hasEnded || Date.now() > deadline)
      throw new Error(`${name} ${hasEnded ? 'has ended' : 'did not become ready'}:\n${tail(name)}`);
    await sleep(250);
  }
}

async function end(pid: number): Promise<void> {
  const since = startTime(pid);
  signal(pid, 'SIGTERM');
  for (const deadline = Date.now() + termTimeoutMs; startTime(pid) === since; await sleep(50)) {
    if (Date.now() > deadline) signal(pid, 'SIGKILL');
  }
}

function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch {
    // The process has already ended.
  }
}

/**
 * The start time of a process in clock ticks since boot (field 22 of its stat line); undefined if it has ended. A
 * zombie keeps its ports until its other threads (field 20) have ended too.
 */
function startTime(pid: number): string | undefined {
  try {
    const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? [];
    return fields[0] === 'Z' && Number(fields[17]) <= 1 ? undefined : fields[19];
  } catch {
    return undefined;
  }
}

function pidFile(name: string): string {
  return join(layout.pids, name);
}

function tail(name: string): string {
  const file = join(layout.logs, name);
  return existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(-15).join('\n') : '(no log)';
}
