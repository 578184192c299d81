// Starts a process whose output goes into real pipes. Node's own are sockets, which a program cannot open again as /dev/stdout.
import { type ChildProcess, execFileSync, type SpawnOptions, spawn } from 'node:child_process';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { exitCodeOf, toolPath } from './children.ts';

interface Options extends Pick<SpawnOptions, 'env' | 'cwd'> {
  readonly stdin?: 'pipe';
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
  const { stdin = 'ignore', report = 'ignore', ...rest } = options;
  const [out, err] = openPipes();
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
    for (const { fd } of [out, err]) closeSync(fd);
  }
}

/** Each user may open them again, because the container can run as any user. Their names are removed at once. */
function openPipes() {
  const folder = mkdtempSync(join(tmpdir(), 'fairway-pipes-'));
  try {
    execFileSync(toolPath('mkfifo'), ['-m', '666', 'out', 'err'], { cwd: folder, stdio: 'ignore' });
    return [openPipe(join(folder, 'out')), openPipe(join(folder, 'err'))] as const;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function openPipe(path: string) {
  const reader = new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
  return { reader, fd: openSync(path, constants.O_WRONLY) };
}
