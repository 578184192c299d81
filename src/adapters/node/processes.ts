// Child processes and signals. Each child has its own process group, so that Ctrl-C in a terminal reaches only the agent, which then
// drains. If the agent exits, it kills its children.
import { spawn } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, readlinkSync, realpathSync } from 'node:fs';
import { constants } from 'node:os';
import type { Child, ChildExit, HostProcesses, Program, RunResult } from '../../ports/processes.ts';
import { areShared, othersRun } from './shared-processes.ts';
import { processUsage } from './usage.ts';

/** Starts and signals processes of this machine. */
export function nodeProcesses(): HostProcesses {
  return {
    isRoot: process.getuid?.() === 0,
    pid: process.pid,
    spawn: start,
    run: runToEnd,
    onTerminate: (run) => {
      for (const name of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) process.on(name, run);
      for (const name of ['SIGUSR1', 'SIGUSR2'] as const) process.on(name, () => undefined);
    },
    onUnexpected: (run) => {
      for (const name of ['uncaughtException', 'unhandledRejection'] as const) process.on(name, run);
    },
    startTicks,
    areShared: () => areShared(),
    othersRun: () => othersRun(),
    kill: (pid, signal) => sendSignal(pid, signal),
    killIn,
    usage: processUsage,
  };
}

function start({ path, args, env, user, continues = false }: Program): Child {
  const child = spawn(path, [...args], {
    env: { ...process.env, ...env },
    stdio: ['ignore', 'inherit', 'inherit'],
    detached: true,
    ...user,
  });
  const { promise, resolve } = Promise.withResolvers<ChildExit>();
  child.on('error', (error) => {
    if (child.pid === undefined) resolve({ kind: 'not-started', problem: error.message });
  });
  child.on('exit', (code, signal) => resolve(endOf(code, signal)));
  const { pid } = child;
  const killChild = (): void => {
    if (pid !== undefined && !continues) sendSignal(pid, 'SIGKILL');
  };
  process.once('exit', killChild);
  void promise.then(() => process.off('exit', killChild));
  return { pid, kill: (signal) => child.kill(signal), ended: promise };
}

function runToEnd(program: string, args: readonly string[], stdin = '', timeoutMs?: number): Promise<RunResult> {
  const { promise, resolve } = Promise.withResolvers<RunResult>();
  const child = spawn(program, [...args], { stdio: 'pipe', detached: timeoutMs !== undefined });
  const killGroup = (): void => (child.pid === undefined ? undefined : sendSignal(-child.pid, 'SIGKILL'));
  const timer = timeoutMs === undefined ? undefined : setTimeout(killGroup, timeoutMs);
  const stdout: Buffer[] = [];
  const stderr: Buffer[] = [];
  child.stdout.on('data', (chunk: Buffer) => stdout.push(chunk));
  child.stderr.on('data', (chunk: Buffer) => stderr.push(chunk));
  child.on('error', (error) => resolve({ status: 127, stdout: '', stderr: error.message }));
  child.on('close', (code) =>
    resolve({
      status: code ?? 1,
      stdout: Buffer.concat(stdout).toString('utf8'),
      stderr: Buffer.concat(stderr).toString('utf8'),
    }),
  );
  child.stdin.on('error', () => undefined); // the program may exit without reading
  child.stdin.end(stdin);
  return promise.finally(() => clearTimeout(timer));
}

function endOf(code: number | null, signal: NodeJS.Signals | null): ChildExit {
  return signal === null
    ? { kind: 'code', code: code ?? 0 }
    : { kind: 'signal', name: signal, number: constants.signals[signal] };
}

function sendSignal(pid: number, signal: NodeJS.Signals): void {
  try {
    process.kill(pid, signal);
  } catch {
    // The process has already ended.
  }
}

function killIn(path: string): void {
  // The kernel shows working folders without symbolic links, such as /var/run.
  const folder = existsSync(path) ? realpathSync(path) : path;
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name)))
    try {
      if (readlinkSync(`/proc/${pid}/cwd`) === folder) process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has ended meanwhile.
    }
}

/** Field 22 of /proc/PID/stat. Field 2, the name in brackets, can contain any character, so parsing starts after the last bracket. */
function startTicks(pid: number): number | undefined {
  try {
    const text = readFileSync(`/proc/${pid}/stat`, 'utf8');
    const fields = text.slice(text.lastIndexOf(')') + 2).split(' ');
    return fields[0] === 'Z' ? undefined : Number(fields[19]);
  } catch {
    return undefined;
  }
}
