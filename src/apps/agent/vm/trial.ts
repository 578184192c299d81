// Tries the proxy of a version in a network namespace of its own, which no client reaches. `mxagent try` runs in it: it
// starts the proxy, waits until that is ready, and ends. With it, the kernel ends all its processes.
import { artifactFiles } from '../../../core/vm/artifact/index.ts';
import { type HostInput, usualHostPolicy } from '../../../core/vm/host/index.ts';
import type { Host } from '../../../ports/host.ts';
import { findRejection, findTrialDefect, type ReadAdmin } from '../../shared/proxy-defects.ts';
import { isIpv6Only } from '../addresses.ts';
import type { Context } from '../part.ts';
import { pause } from '../pause.ts';
import { mustRun, reachControlPlane, serveControlPlane, type TrialSettings } from './control-plane.ts';
import { describeExit } from './describe-exit.ts';
import { hideSockets } from './hide-sockets.ts';
import { type Folders, slotPath, slots } from './layout.ts';
import { recordedAnswers, recordOldProxy } from './old-answers.ts';
import { isReady, proxyEnvironment, readAdmin, startProgram } from './running.ts';

/** A slot that no other proxy uses. */
const trialSlot = slots.length;
const pollMs = 200;
const namespaces = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];

export interface TrialOptions extends TrialSettings {
  /** The command line of this program. */
  readonly self: readonly string[];
}

export class Trial {
  readonly #options: TrialOptions;
  readonly #context: Context;
  readonly #feed: (input: HostInput) => void;
  #current: object = {};
  /** Trials share a folder and a socket, so each one waits for the end of the one before. */
  #last: Promise<string | undefined> = Promise.resolve(undefined);

  constructor(options: TrialOptions, context: Context, feed: (input: HostInput) => void) {
    this.#options = options;
    this.#context = context;
    this.#feed = feed;
  }

  /** Nothing is reported after this. */
  stop(): void {
    this.#current = {};
    this.#context.host.processes.killIn(slotPath(this.#options.folders, trialSlot));
  }

  async start(revision: string): Promise<void> {
    this.stop();
    const own = this.#current;
    this.#last = this.#last.then(() => (this.#current === own ? this.#run(revision) : undefined)).catch(String);
    const problem = await this.#last;
    if (this.#current !== own) return;
    this.#feed(problem === undefined ? { kind: 'ready', revision } : { kind: 'exited', revision, because: problem });
  }

  /** Returns why the proxy did not get ready. */
  async #run(revision: string): Promise<string | undefined> {
    const { folders, self } = this.#options;
    const [{ host, log }, own] = [this.#context, this.#current];
    await recordOldProxy(host, folders);
    const endRelay = await serveControlPlane(host, this.#options, revision);
    const flags = ['--state-folder', folders.state, '--run-folder', folders.run];
    const { status, stdout, stderr } = await host.processes.run('/bin/sh', [
      ...inNewFolder(folders),
      ...withHighestOomScore,
      ...withFirstPort,
      ...asMachine(host.net.addresses([])),
      'unshare',
      ...namespaces,
      ...self,
      'try',
      revision,
      ...flags,
    ]);
    const unreached = endRelay();
    if (status === 0 || this.#current !== own) return undefined;
    const output = `${stdout}${stderr}`.slice(-4000);
    log('warn', 'the trial failed', { revision, ...(unreached && { unreached }), output });
    return stderr.trim().split('\n').at(-1) ?? '';
  }
}

/** The folder is new, because root would follow links that the last trial has left in it. */
function inNewFolder(folders: Folders): readonly string[] {
  return ['-c', 'rm -rf "$0" && exec /bin/sh "$@"', slotPath(folders, trialSlot), ...inFolder(folders)];
}

/** Without enough memory, the kernel would otherwise kill the largest process, which is usually the application. */
const withHighestOomScore = ['/bin/sh', '-c', 'echo 1000 > /proc/self/oom_score_adj; exec "$@"', 'sh'];

/** The first port that needs no privileges is a setting of each network namespace. The trial needs the machine's value. */
const firstPortSetting = 'net.ipv4.ip_unprivileged_port_start';
const firstPortVariable = 'MXAGENT_FIRST_PORT';
const withFirstPort = ['/bin/sh', '-c', `export ${firstPortVariable}="$(sysctl -n $0)"; exec "$@"`, firstPortSetting];

const ipv6Variable = 'MXAGENT_IPV6_ADDRESS';

/** istiod finds a machine's inbound configuration by its address, which the trial's namespace lacks. */
export function asMachine(addresses: readonly string[]): readonly string[] {
  const family = `export ${ipv6Variable}="${isIpv6Only(addresses) ? '$0' : ''}"`;
  const script = `${family}; [ -n "$INSTANCE_IP" ] || export INSTANCE_IP="$0"; exec "$@"`;
  return ['/bin/sh', '-c', script, addresses[0] ?? ''];
}

/**
 * Gives the trial the address of a machine that has only IPv6. An agent that finds no interface reports 127.0.0.1 too, and istiod would
 * then send the configuration for IPv4. Without 127.0.0.2, glibc would ignore the IPv4 address in /etc/hosts that leads to istiod.
 */
export const addIpv6Interface = `[ -z "$${ipv6Variable}" ] || {
  ip addr add 127.0.0.2 dev lo && ip link add trial up type veth && ip addr add "$${ipv6Variable}" dev trial nodad
}`;

/** Arguments of a shell that runs a command in the trial's folder. `stop` finds the processes by that folder. */
function inFolder(folders: Folders): readonly string[] {
  return ['-c', 'mkdir -p "$0" && cd "$0" && exec "$@"', slotPath(folders, trialSlot)];
}

/** Runs in the namespaces. Returns the exit code: 0 if the proxy got ready. */
export async function tryVersion(settings: TrialSettings, revision: string, { host }: Context): Promise<number> {
  const { folders } = settings;
  await mustRun(host, 'ip', 'link', 'set', 'lo', 'up');
  // Listeners can have an address of the machine, which this namespace lacks. Without IPv6, the second setting fails.
  await host.processes.run('sysctl', ['-qw', 'net.ipv4.ip_nonlocal_bind=1', 'net.ipv6.ip_nonlocal_bind=1']);
  await host.processes.run('/bin/sh', ['-c', `sysctl -qw "$0=$${firstPortVariable}"`, firstPortSetting]);
  const { status, stderr } = await host.processes.run('/bin/sh', ['-c', addIpv6Interface]);
  if (status !== 0) host.printError(`the trial uses IPv4, because it cannot create a veth device: ${stderr.trim()}`);
  const old = recordedAnswers(host, folders);
  await hideSockets(host, folders, old('/listeners'));
  await reachControlPlane(host, settings, revision);
  const { ended } = host.processes.spawn({
    path: '/bin/sh',
    args: [...inFolder(folders), startProgram(folders, revision)],
    env: { ...proxyEnvironment(folders, revision, trialSlot), PROXY_TRIAL: 'true' },
    user: undefined,
  });
  const end = await Promise.race([
    ended.then((exit) => describeExit(artifactFiles.start, exit)),
    waitUntilReady(host, (path, onLines) => Promise.resolve(onLines(old(path)))),
  ]);
  if (end === undefined) return 0;
  host.printError(`its proxy did not get ready: ${end}`);
  return 1;
}

/** Returns why the proxy is not ready. The limit is for a daemon that was killed and does not start again. */
async function waitUntilReady(host: Host, old: ReadAdmin): Promise<string | undefined> {
  const proxies = { old, fresh: readAdmin(host, trialSlot) };
  for (let waitedMs = 0; waitedMs < usualHostPolicy.startMs; waitedMs += pollMs) {
    const hasStarted = await isReady(host, trialSlot);
    const defect = await (hasStarted ? findTrialDefect : findRejection)(proxies).catch(() => undefined);
    if (hasStarted || defect !== undefined) return defect;
    await pause(host, pollMs);
  }
  return 'the time is over';
}
