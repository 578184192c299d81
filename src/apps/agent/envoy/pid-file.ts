// The PID file, by which an agent finds an Envoy that an earlier agent left behind. In a pod the end of the PID
// namespace kills such an Envoy, and systemd kills it with the control group; on a machine without either it keeps
// running and holds the ports. The start times in the file distinguish Envoy and its agent from other processes that
// got their PIDs later.
import type { Host } from '../../../ports/host.ts';
import type { Context } from '../part.ts';
import { pause } from '../pause.ts';

interface RunningProcess {
  readonly pid: number;
  readonly startTicks: number;
}

interface PidFile extends RunningProcess {
  readonly agent?: RunningProcess;
}

const termTimeoutMs = 1000;
const killTimeoutMs = 2000;
const pollEveryMs = 20;

/** If the file cannot be written, only the clean-up of a later agent is missing. */
export function writePidFile({ host, log }: Context, path: string, envoyPid: number): void {
  const { pid: agentPid, startTicks: ticksOf } = host.processes;
  const [startTicks, agentTicks] = [ticksOf(envoyPid), ticksOf(agentPid)];
  const content: unknown = { pid: envoyPid, startTicks, agent: { pid: agentPid, startTicks: agentTicks } };
  const problem = startTicks === undefined ? undefined : host.files.write(path, JSON.stringify(content));
  if (problem !== undefined) log('warn', 'cannot write the PID file', { path, problem });
}

/**
 * Stops the Envoy of an earlier agent, if it still runs: SIGTERM, and SIGKILL a second later. Returns why this agent
 * must not start, if the other agent still runs too.
 */
export async function stopOldEnvoy({ host, log }: Context, path: string): Promise<string | undefined> {
  const old = parsePidFile(host.files.read(path));
  if (old === undefined || !isRunning(host, old)) return undefined;
  const { agent } = old;
  if (agent?.pid !== undefined && isRunning(host, agent))
    return `another agent (pid ${agent.pid}) runs the proxy of this folder (pid ${old.pid}): ${path}`;
  log('warn', 'stopping the proxy that an earlier agent left behind', { pid: old.pid });
  host.processes.kill(old.pid, 'SIGTERM');
  if (await exitsWithin(host, old, termTimeoutMs)) return undefined;
  host.processes.kill(old.pid, 'SIGKILL');
  if (!(await exitsWithin(host, old, killTimeoutMs))) log('error', 'the old proxy does not exit', { pid: old.pid });
  return undefined;
}

function parsePidFile(text: string | undefined): PidFile | undefined {
  try {
    const file = JSON.parse(text ?? '') as Partial<PidFile>;
    return Number.isInteger(file.pid) && Number.isInteger(file.startTicks) ? (file as PidFile) : undefined;
  } catch {
    return undefined;
  }
}

function isRunning(host: Host, { pid, startTicks }: RunningProcess): boolean {
  return host.processes.startTicks(pid) === startTicks;
}

async function exitsWithin(host: Host, old: RunningProcess, timeoutMs: number): Promise<boolean> {
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += pollEveryMs) {
    if (!isRunning(host, old)) return true;
    await pause(host, pollEveryMs);
  }
  return !isRunning(host, old);
}
