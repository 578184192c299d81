// Starts a process whose input and output are real pipes. Node's own are sockets, which a program cannot open again as /dev/stdout.
import { type ChildProcess, execFileSync, type SpawnOptions, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { exitCodeOf, toolPath } from './children.ts';

interface Options extends Pick<SpawnOptions, 'env' | 'cwd'> {
  /** Absent: the process reads nothing. */
  readonly input?: Readable | undefined;
  /** Descriptor 3. */
  readonly report?: 'pipe';
}

interface Started {
  readonly child: ChildProcess;
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves after the exit and the end of the output. It waits at most 200 ms for the output, which a descendant may hold open. */
  readonly exited: Promise<number>;
}

/** The process has its own process group. */
export function spawnWithPipes([program = '', ...args]: readonly string[], options: Options): Started {
  const { input, report = 'ignore', ...rest } = options;
  const [out, err, stdin] = openPipes(input);
  const [stdout, stderr] = [out.reader, err.reader];
  const closed = Promise.all([stdout, stderr].map((each) => new Promise((resolve) => each.once('close', resolve))));
  try {
    const child = spawn(program, args, { ...rest, stdio: [stdin, out.fd, err.fd, report], detached: true });
    const exited = exitCodeOf(child).then(async (code) => {
      await Promise.race([closed, new Promise((resolve) => setTimeout(resolve, 200).unref())]);
      return code;
    });
    return { child, stdout, stderr, exited };
  } finally {
    for (const fd of [out.fd, err.fd, stdin]) if (fd !== 'ignore') closeSync(fd);
  }
}

/** Each user may open them again, because the container can run as any user. Their names are removed at once. */
function openPipes(input: Readable | undefined) {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-pipes-'));
  try {
    execFileSync(toolPath('mkfifo'), ['-m', '666', 'out', 'err', 'in'], { cwd: folder, stdio: 'ignore' });
    const stdin = input === undefined ? 'ignore' : feedPipe(join(folder, 'in'), input);
    return [openPipe(join(folder, 'out')), openPipe(join(folder, 'err')), stdin] as const;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function openPipe(path: string) {
  const reader = new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
  return { reader, fd: openSync(path, constants.O_WRONLY) };
}

/** Returns the descriptor to read from. With a socket instead, BusyBox's cat would lock the pipe of its output while it waits. */
function feedPipe(path: string, input: Readable): number {
  // A pipe can be opened for writing only while it has a reader.
  const placeholder = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const writer = new Socket({ fd: openSync(path, constants.O_WRONLY | constants.O_NONBLOCK), readable: false });
  const fd = openSync(path, constants.O_RDONLY);
  closeSync(placeholder);
  // The command may end without reading its input.
  input.pipe(writer).on('error', () => undefined);
  input.once('close', () => writer.end());
  return fd;
}
