// Creates a network namespace for a test, with loopback, a pod's address and a default route. Both ends of its
// interface pair are in the namespace, so nothing leaves the machine. It is removed after the test.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import type { TestContext } from 'node:test';
import { agentFile } from '../rig/fairway-command.ts';

export interface Namespace {
  /** The file of the namespace. */
  readonly path: string;
  /** Runs a program in the namespace, and waits until it exits. */
  readonly run: (...command: readonly string[]) => Ran;
  /** Runs a program in the background. It is killed at the end of the test. */
  readonly start: (...command: readonly string[]) => ChildProcess;
  /** Runs `istio-iptables` in the namespace. */
  readonly iptables: (...flags: readonly string[]) => Ran;
}

interface Ran {
  readonly status: number | null;
  readonly output: string;
}

export const podAddress = { v4: '10.99.0.2', v6: 'fd99::2' } as const;

let created = 0;

/** Needs root and the packages iproute2 and iptables. `etc` has files that replace those of the machine's /etc in the namespace. */
export function namespace(t: TestContext, etc: Readonly<Record<string, string>> = {}): Namespace {
  const name = `fairway-${process.pid}-${created++}`;
  if (Object.keys(etc).length > 0) writeEtc(t, `/etc/netns/${name}`, etc);
  must('ip', ['netns', 'add', name]);
  t.after(() => must('ip', ['netns', 'del', name]));
  const inside = (...command: readonly string[]): string[] => ['netns', 'exec', name, ...command];
  for (const command of [
    'ip link set lo up',
    'ip link add pod0 type veth peer name out0',
    'ip link set out0 up',
    `ip addr add ${podAddress.v4}/24 dev pod0`,
    `ip -6 addr add ${podAddress.v6}/64 dev pod0 nodad`,
    'ip link set pod0 up',
    'ip route add default dev pod0',
  ])
    must('ip', inside(...command.split(' ')));
  const run = (...command: readonly string[]): Ran => ran('ip', inside(...command));
  const start = (...command: readonly string[]): ChildProcess => {
    const child = spawn('ip', inside(...command), { stdio: ['ignore', 'pipe', 'inherit'] });
    t.after(() => child.kill('SIGKILL'));
    return child;
  };
  return {
    path: `/var/run/netns/${name}`,
    run,
    start,
    iptables: (...flags) => run(process.execPath, agentFile, 'istio-iptables', ...flags),
  };
}

/** `ip netns exec` mounts the files of this folder over those of /etc. */
function writeEtc(t: TestContext, folder: string, files: Readonly<Record<string, string>>): void {
  mkdirSync(folder, { recursive: true });
  t.after(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(`${folder}/${name}`, text);
}

function ran(program: string, args: readonly string[]): Ran {
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (error !== undefined) throw error;
  return { status, output: `${stdout}${stderr}` };
}

function must(program: string, args: readonly string[]): void {
  const { status, output } = ran(program, args);
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${output}`);
}
