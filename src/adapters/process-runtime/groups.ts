// Runs containers as process groups if namespaces are not available. They use the machine's network, files and user,
// and signals go to the whole group. A watchdog process kills them when fairway has ended. It finds them by a variable
// in their environment, including those that have left their group.

import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { constants } from 'node:os';
import { signalGroup, systemPath } from './children.ts';
import type { Isolation, LaunchPlan, LaunchResult, SandboxHandle } from './isolation.ts';
import { spawnWithPipes } from './pipes.ts';
import { startExec } from './start-exec.ts';

const markVariable = 'FAIRWAY_POD_RUN';
/** Waits until fairway closes the pipe, then kills all processes with the variable; ten rounds at most. */
const watchdogScript = `cat >/dev/null
for round in 1 2 3 4 5 6 7 8 9 10; do
  marked=$(grep -lsF "$1" /proc/[0-9]*/environ)
  [ -n "$marked" ] || exit 0
  for file in $marked; do pid=\${file#/proc/}; kill -KILL "\${pid%/environ}" 2>/dev/null; done
done`;

export function groupIsolation(): Isolation {
  const mark = randomUUID();
  const watchdog = spawn('sh', ['-c', watchdogScript, 'watchdog', `${markVariable}=${mark}`], {
    env: { PATH: systemPath },
    stdio: ['pipe', 'ignore', 'ignore'],
    detached: true,
  });
  watchdog.unref();
  const ended = new Promise((resolve) => watchdog.once('exit', resolve));
  return {
    kind: 'groups',
    async createSandbox() {
      return groupSandbox({ [markVariable]: mark });
    },
    async close() {
      watchdog.ref();
      watchdog.stdin.end();
      await ended;
    },
  };
}

function groupSandbox(mark: Readonly<Record<string, string>>): SandboxHandle {
  const { promise: ended, resolve } = Promise.withResolvers<void>();
  const running = new Set<number>();
  return {
    ip: '127.0.0.1',
    ended,
    async stop() {
      for (const pid of running) signalGroup(pid, constants.signals.SIGKILL);
      resolve();
    },
    launch: (plan) => launch({ ...plan, env: { ...plan.env, ...mark } }, running),
  };
}

async function launch(plan: LaunchPlan, running: Set<number>): Promise<LaunchResult> {
  const problem = problemOf(plan);
  if (problem !== undefined) return { kind: 'refused', message: problem };
  const cwd = plan.workingDir ?? '/';
  const { child, ...started } = spawnWithPipes(plan.argv, { cwd, env: plan.env });
  const { pid } = child;
  if (pid === undefined) {
    const [error] = (await new Promise((resolve) => child.once('error', (cause) => resolve([cause])))) as [Error];
    return { kind: 'failed', message: `exec: "${plan.argv[0]}": ${error.message}` };
  }
  running.add(pid);
  const exited = started.exited.finally(() => {
    signalGroup(pid, constants.signals.SIGKILL); // a container ends with its main process
    running.delete(pid);
  });
  const signal = (number: number) => {
    if (running.has(pid)) signalGroup(pid, number);
  };
  const exec: RunningExec = ({ argv, ...streams }) => startExec({ argv, env: plan.env, cwd, ...streams });
  return { kind: 'running', process: { ...started, pid, exited, signal, exec } };
}

type RunningExec = Extract<LaunchResult, { kind: 'running' }>['process']['exec'];

/** The first setting that needs namespaces, or a missing working directory. */
function problemOf(plan: LaunchPlan): string | undefined {
  const without = 'without namespaces, which need root';
  const mount = plan.mounts.find(({ source, target }) => source !== target);
  if (mount !== undefined) return `${mount.target} cannot be mounted ${without}`;
  if (plan.root !== undefined) return `${plan.root} cannot be the root file system ${without}`;
  if (!existsSync(plan.workingDir ?? '/')) return `working directory ${plan.workingDir} does not exist`;
  const { uid } = plan.user;
  if (uid !== undefined && uid !== process.getuid?.()) return `the container cannot run as user ${uid} ${without}`;
  return undefined;
}
