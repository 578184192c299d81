// Runs containers in namespaces, with standard Linux tools. Needs root.
//
//   setpriv --pdeathsig ─▶ unshare ─▶ init process of the sandbox (PID 1)      ends when fairway ends, also after kill -9
//   nsenter into it ─▶ unshare ─▶ the container's command (PID 1 of its own PID namespace)
//
// As in a container, PID 1 has no default action for signals: `sleep` ignores TERM.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { PassThrough, type Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { childrenOf, exitCodeOf, signalProcess, systemPath, textOf, toolPath } from './children.ts';
import type {
  Isolation,
  LaunchPlan,
  LaunchResult,
  RunningProcess,
  SandboxHandle,
  SandboxRequest,
  StartedExec,
} from './isolation.ts';
import { groupFlags, launchEnvironment, launchScript, type SandboxSettings, visibleMounts } from './launch-script.ts';
import { connectPod } from './network.ts';
import { spawnWithPipes } from './pipes.ts';
import { startExec } from './start-exec.ts';

/** PID 1 of the sandbox. The shell's `wait` reaps orphaned processes of the namespace. */
const initScript =
  'read -r pid _ </proc/self/stat; echo "$1" >/proc/sys/kernel/hostname; echo "$pid"; exec >&-; while :; do sleep 2147483647 & wait; done';
/** PID 1 of the container's set-up. It runs the launch script and exits with the same code. */
const launcherScript = 'exec 4>&2 2>/dev/null; (exec 2>&4 4>&-; exec /bin/sh -c "$0" sh "$@"); exit $?';
const pollMs = 2;

export function namespaceIsolation(): Isolation {
  const sandboxes = new Set<SandboxHandle>();
  return {
    kind: 'namespaces',
    async createSandbox(request) {
      const sandbox = await createSandbox(request);
      sandboxes.add(sandbox);
      void sandbox.ended.then(() => sandboxes.delete(sandbox));
      return sandbox;
    },
    async close() {
      await Promise.all([...sandboxes].map((sandbox) => sandbox.stop()));
    },
  };
}

async function createSandbox(request: SandboxRequest): Promise<SandboxHandle> {
  const network = request.hostNetwork ? [] : ['--net'];
  const holder = [
    'setpriv',
    '--pdeathsig',
    'KILL',
    'unshare',
    '--fork',
    '--pid',
    '--kill-child',
    '--mount',
    '--uts',
    '--ipc',
  ];
  const [program, ...args] = [...holder, ...network, 'sh', '-c', initScript, 'sandbox', request.hostname];
  const env = { PATH: systemPath };
  const child = spawn(program, args, { env, stdio: ['ignore', 'pipe', 'pipe'], detached: true });
  const ended = exitCodeOf(child).then(() => undefined);
  const pid = Number(await firstLine(child.stdout));
  if (!(pid > 0)) throw new Error(`cannot create a sandbox: ${await textOf(child.stderr)}`);
  const stop = async () => {
    child.kill('SIGKILL');
    await ended;
  };
  try {
    const ip = request.hostNetwork ? '127.0.0.1' : await connectPod(pid);
    const settings = {
      hostname: request.hostname,
      ip,
      visibleMounts: visibleMounts(readFileSync('/proc/self/mountinfo', 'utf8')),
    };
    return { ip, ended, stop, launch: (plan) => launch(pid, plan, settings) };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function launch(sandbox: number, plan: LaunchPlan, settings: SandboxSettings): Promise<LaunchResult> {
  const enter = [toolPath('nsenter'), '-t', String(sandbox), '-p', '-n', '-m', '-u', '-i', '--'];
  const launcher = [...enter, toolPath('unshare'), '--pid', '--mount', '/bin/sh', '-c', launcherScript];
  const argv = [...launcher, launchScript(plan, settings), ...plan.argv];
  const { child, exited, ...output } = spawnWithPipes(argv, { env: launchEnvironment(plan), report: 'pipe' });
  // Both streams are read from the start, so that the error message is complete when a failed command exits.
  const stdout = output.stdout.pipe(new PassThrough());
  const stderr = output.stderr.pipe(new PassThrough());
  const pid = await launchedPid(child.stdio[3] as Readable);
  if (pid === undefined) return { kind: 'refused', message: await textOf(stderr) };
  const failure = await startFailure(pid, plan, { exited, stderr });
  if (failure !== undefined) return { kind: 'failed', message: failure };
  return { kind: 'running', process: runningProcess(pid, plan, { stdout, stderr, exited }) };
}

/** The process id of the container's main process after the set-up; undefined if the set-up failed. */
async function launchedPid(report: Readable): Promise<number | undefined> {
  let pid: number | undefined;
  for await (const line of createInterface({ input: report })) {
    if (line.startsWith('pid ')) pid = Number(line.slice(4));
    if (line === 'ready') return pid;
  }
  return undefined;
}

interface Starting {
  readonly exited: Promise<number>;
  readonly stderr: Readable;
}

/**
 * Waits until the command has been executed. Returns an error message if that failed, which only the stderr of unshare
 * shows.
 */
async function startFailure(pid: number, plan: LaunchPlan, starting: Starting): Promise<string | undefined> {
  const ended = starting.exited.then(() => true);
  do {
    const line = commandLine(pid);
    if (line !== '' && !line.includes(plan.folder)) return undefined;
  } while (!(await Promise.race([ended, sleep(pollMs, false)])));
  const code = await starting.exited;
  // Without a size, `read` returns only the first write, and unshare writes its message in several.
  const message =
    code === 126 || code === 127 ? String(starting.stderr.read(starting.stderr.readableLength) ?? '') : '';
  if (/^unshare: failed to execute /m.exec(message) === null) {
    if (message !== '') starting.stderr.unshift(Buffer.from(message));
    return undefined;
  }
  const command = plan.argv[0] ?? '';
  if (message.includes('Permission denied')) return `exec: "${command}": permission denied`;
  return `exec: "${command}": ${command.includes('/') ? `stat ${command}: no such file or directory` : 'executable file not found in $PATH'}`;
}

function runningProcess(
  pid: number,
  plan: LaunchPlan,
  parts: Pick<RunningProcess, 'stdout' | 'stderr' | 'exited'>,
): RunningProcess {
  let hasEnded = false;
  void parts.exited.then(() => (hasEnded = true));
  const enter = enterCommand(pid, plan);
  return {
    ...parts,
    pid,
    signal: (number) => {
      if (!hasEnded) signalProcess(pid, number);
    },
    exec: ({ argv, ...streams }) => withInnerKill(startExec({ argv: [...enter, ...argv], env: plan.env, ...streams })),
  };
}

/** Runs the command that follows it in the container, as its user. */
function enterCommand(pid: number, plan: LaunchPlan): readonly string[] {
  const user = plan.user.uid === undefined ? [] : ['-S', String(plan.user.uid)];
  const enter = [toolPath('nsenter'), '-t', String(pid), '-m', '-u', '-i', '-n', '-p', '-r', '-w', ...user, '--'];
  return [toolPath('setpriv'), ...groupFlags(plan), '--', ...enter];
}

/**
 * The command is a child of nsenter. `kill` ends only this child: if nsenter ended first and the machine's init process
 * did not reap orphans, the zombie would keep the namespace alive.
 */
function withInnerKill(started: StartedExec): StartedExec {
  const kill = () => {
    for (const pid of childrenOf(started.pid ?? 0)) signalProcess(pid, constants.signals.SIGKILL);
  };
  return {
    ...started,
    kill: () => {
      kill();
      const retry = setInterval(kill, 20); // nsenter may not have started the command yet
      void started.exited.then(() => clearInterval(retry));
    },
  };
}

async function firstLine(stream: Readable): Promise<string> {
  const lines = createInterface({ input: stream });
  const closed = once(lines, 'close').then(() => '');
  const line = await Promise.race([once(lines, 'line').then(([text]) => String(text)), closed]);
  lines.close();
  return line;
}

function commandLine(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    return '';
  }
}
