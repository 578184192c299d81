// Starts `fairway pod run` with its own socket and folders, and waits for its output.
import { type ChildProcess, execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cli } from '../rig/fairway-command.ts';

const timeoutMs = 120_000;

export interface RunningPods {
  readonly child: ChildProcess;
  readonly folder: string;
  /** The output so far. */
  readonly stdout: () => string;
  readonly stderr: () => string;
  /** Waits until stdout or stderr contains a text; fails after two minutes. */
  saw(text: string | RegExp): Promise<void>;
  /** Runs a client command against this run. */
  fairway(...args: readonly string[]): Done;
  /** The same without blocking; rejects if the command fails. */
  meanwhile(...args: readonly string[]): Promise<string>;
  /** The exit status. The run's folder exists until `remove` is called. */
  readonly ended: Promise<number | null>;
  remove(): void;
}

interface Done {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Starts a run of one or several objects. */
export function runPods(manifest: unknown, flags: readonly string[] = []): RunningPods {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-pods-'));
  const file = join(folder, 'pods.yaml');
  const documents = Array.isArray(manifest) ? manifest : [manifest];
  writeFileSync(file, documents.map((document) => JSON.stringify(document)).join('\n---\n'));
  const env = { ...process.env, FAIRWAY_POD_SOCKET: join(folder, 'sock'), XDG_STATE_HOME: join(folder, 'state') };
  const child = spawn(process.execPath, [cli, 'pod', 'run', file, '--logs', join(folder, 'logs'), ...flags], { env });
  const output = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (text: string) => {
      output[name] += text;
      child.emit('output');
    });
  }
  const ended = once(child, 'close').then(([code]) => code as number | null);
  const has = (text: string | RegExp) => {
    const all = output.stdout + output.stderr;
    return typeof text === 'string' ? all.includes(text) : text.test(all);
  };
  return {
    child,
    folder,
    ended,
    stdout: () => output.stdout,
    stderr: () => output.stderr,
    async saw(text) {
      const signal = AbortSignal.timeout(timeoutMs);
      while (!has(text)) {
        const change = once(child, 'output', { signal });
        const isOver = await Promise.race([change.then(() => false), ended.then(() => true)]).catch(() => true);
        if (isOver && !has(text))
          throw new Error(`the output does not contain ${text}:\n${output.stdout}\n${output.stderr}`);
      }
    },
    fairway(...args) {
      const done = spawnSync(process.execPath, [cli, 'pod', ...args], { env, encoding: 'utf8', timeout: timeoutMs });
      return { status: done.status, stdout: done.stdout, stderr: done.stderr };
    },
    async meanwhile(...args) {
      const options = { env, timeout: timeoutMs };
      return (await promisify(execFile)(process.execPath, [cli, 'pod', ...args], options)).stdout;
    },
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}

/** The ids of processes whose command line contains a text. Zombies have no command line. */
export function processesWith(text: string): readonly number[] {
  return readdirSync('/proc')
    .filter((name) => /^\d+$/.test(name))
    .map(Number)
    .filter((pid) => pid !== process.pid && commandLine(pid).includes(text));
}

function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return '';
  }
}

/** A pod of one main container that runs a shell script. */
export function shellPod(name: string, script: string, spec: object = {}): object {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name },
    spec: { restartPolicy: 'Never', ...spec, containers: [{ name: 'main', command: ['sh', '-c', script] }] },
  };
}
