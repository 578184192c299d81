// A virtual machine as a network namespace, with an application and with mxagent, which restarts as under systemd.
import { type ChildProcess, spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { nodeProcesses } from '../../src/adapters/node/processes.ts';
import { type HostReport, reportPort } from '../../src/core/vm/host/index.ts';
import { until } from '../envoy/scene.ts';
import { type Namespace, namespace } from '../netns/namespace.ts';
import { ports } from './ports.ts';
import { startScript } from './scripts.ts';

/** What Istio's `cluster.env` and the unit set. This machine has no CA, and short drains. */
const environment = {
  FILE_MOUNTED_CERTS: 'true',
  ISTIO_INBOUND_PORTS: '*',
  ISTIO_SERVICE_CIDR: '*',
  PROXY_DRAIN: '2s',
  PROXY_DRAIN_DEADLINE: '60s',
  MXAGENT_TAG_EVERY: '200ms',
};
/** The daemon's own connections do not pass through the proxy. */
const likeUnit = ['setpriv', '--regid', '1337', '--clear-groups'];
const users = {
  passwd: 'root:x:0:0::/root:/bin/sh\nistio-proxy:x:1337:1337::/:/bin/sh\n',
  group: 'root:x:0:\nistio-proxy:x:1337:\n',
};
const restartMs = 100;

export interface MachineOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** A command that starts the daemon, for example after it has mounted something. */
  readonly wrapper?: readonly string[];
}

/** What a machine uses of its site. */
interface Surroundings {
  readonly folder: string;
  readonly mxagent: string;
  readonly outside: Namespace;
  readonly address: string;
}

interface Status {
  readonly proxies: readonly { readonly revision: string; readonly pid: number; readonly slot: number }[];
}

export class Machine {
  readonly name: string;
  readonly address: string;
  /** Has `state` and `run`. */
  readonly folder: string;
  readonly inside: Namespace;
  /** The command line of mxagent, without its arguments. */
  readonly mxagent: readonly string[];
  daemon: ChildProcess | undefined;
  app: ChildProcess | undefined;
  readonly #outside: Namespace;
  readonly #tagFile: string;
  #hasEnded = false;
  #output = '';
  #readUpTo = 0;

  constructor(t: TestContext, site: Surroundings, options: MachineOptions & Pick<Machine, 'name' | 'address'>) {
    this.name = options.name;
    this.address = options.address;
    this.folder = join(site.folder, this.name);
    this.inside = namespace(t, { ...users, hosts: `127.0.0.1 localhost\n${site.address} istiod.test\n` });
    this.#outside = site.outside;
    this.#tagFile = join(site.folder, 'tags', this.name, 'mesh-revision');
    mkdirSync(dirname(this.#tagFile), { recursive: true });
    const variables = Object.entries({
      ...environment,
      MXAGENT_STATE_FOLDER: join(this.folder, 'state'),
      MXAGENT_RUN_FOLDER: join(this.folder, 'run'),
      MXAGENT_STORE: `http://${site.address}:${ports.store}`,
      MXAGENT_STORE_ROOT: join(site.folder, 'keys/root.json'),
      MXAGENT_TAG_FILE: this.#tagFile,
      PATH: process.env['PATH'],
      ...options.env,
    }).map((pair) => pair.join('='));
    this.mxagent = [...(options.wrapper ?? []), ...likeUnit, 'env', '-i', ...variables, site.mxagent];
  }

  async start(): Promise<void> {
    this.app = await startScript(this.inside, 'app.ts', ports.app, ports.elsewhere);
    this.#superviseDaemon();
  }

  #superviseDaemon(): void {
    if (this.#hasEnded) return;
    this.daemon = this.inside.start(...this.mxagent, 'run');
    this.daemon.once('exit', () => setTimeout(() => this.#superviseDaemon(), restartMs));
    this.daemon.stdout?.on('data', (chunk: Buffer) => {
      this.#output += String(chunk);
    });
  }

  end(): void {
    this.#hasEnded = true;
    this.daemon?.kill('SIGKILL');
    endAll(basename(this.inside.path));
    nodeProcesses().killIn(join(this.folder, 'run', '8')); // a trial
  }

  setTag(revision: string): void {
    writeFileSync(this.#tagFile, `${revision}\n`);
  }

  /** Waits for the next daemon. The proxies continue. */
  async killDaemon(): Promise<void> {
    const killed = this.daemon;
    killed?.kill('SIGKILL');
    await until('another daemon', () => this.daemon !== killed);
  }

  /** Ends the daemon, and runs `mxagent stop` as the unit does at a shutdown. */
  async shutDown(): Promise<void> {
    this.#hasEnded = true;
    this.daemon?.kill('SIGTERM');
    await until('the end of the daemon', () => this.daemon?.signalCode !== null);
    const stop = this.inside.start(...this.mxagent, 'stop');
    await until('the end of the proxies', () => stop.exitCode === 0);
  }

  /** Kills the agent of the proxy that serves, and waits for another one. Its Envoy continues. */
  async killAgent(): Promise<void> {
    const [proxy] = this.status().proxies;
    if (proxy !== undefined) process.kill(proxy.pid, 'SIGKILL');
    await this.logs(/its agent ended[^]*proxy is ready/);
  }

  /** Waits until a revision serves alone, behind its interception rules. */
  async serves(revision: string): Promise<void> {
    await this.logs(new RegExp(`\\t${revision} serves\\n`));
  }

  /** Waits until the log after the last match matches. */
  async logs(pattern: RegExp): Promise<void> {
    const isLogged = (): boolean => {
      const match = pattern.exec(this.#output.slice(this.#readUpTo));
      if (match !== null) this.#readUpTo += match.index + match[0].length;
      return match !== null;
    };
    await until(String(pattern), isLogged).catch((error: unknown) => {
      throw new Error(`${this.name}: ${String(error)}\n${this.#output.slice(-10_000)}`);
    });
  }

  /** What `mxagent status` prints. */
  status(): Status {
    return JSON.parse(this.inside.run(...this.mxagent, 'status').output) as Status;
  }

  /** The interception rules, each with its table. */
  rules(): readonly string[] {
    return ['nat', 'mangle'].flatMap((table) => {
      const lines = this.inside.run('iptables-save', '-t', table).output.split('\n');
      return lines.filter((line) => line.startsWith('-A')).map((line) => `${table} ${line}`);
    });
  }

  /** What another host reads. */
  report(): HostReport {
    const url = `http://${this.address}:${reportPort}/status`;
    return JSON.parse(this.#outside.run('curl', '-sS', '--noproxy', '*', '--max-time', '60', url).output) as HostReport;
  }

  /** Waits until the machine reports that it is idle with this revision. */
  async reports(revision: string): Promise<void> {
    const expected = { requested: revision, serving: revision, isIdle: true };
    await until(JSON.stringify(expected), () => sleep(200).then(() => isDeepStrictEqual(this.report(), expected)));
  }

  /** The application as a client of another service. */
  startClient(perSecond: number): Promise<ChildProcess> {
    return startScript(this.inside, 'client.ts', perSecond, ports.elsewhere, '203.0.113.7');
  }
}

/** Ends all processes of a namespace. */
function endAll(name: string): void {
  const { stdout } = spawnSync('ip', ['netns', 'pids', name], { encoding: 'utf8' });
  for (const pid of stdout.split('\n').filter(Boolean))
    try {
      process.kill(Number(pid), 'SIGKILL');
    } catch {
      // The process has ended meanwhile.
    }
}
