// Connects the trial of a version with its control plane and its CA. Its network namespace has no network, so the
// connections go through sockets in the file system. They stay encrypted.
import { hostPort } from '../../../core/std/host-port.ts';
import { artifactFiles } from '../../../core/vm/artifact/index.ts';
import type { Host } from '../../../ports/host.ts';
import { type Folders, versionPath } from './layout.ts';

const nscdFolder = '/var/run/nscd';
const isAddress = /^[\d.]+$|:/;

export interface TrialSettings {
  readonly folders: Folders;
  /** The machine's CA_ADDR, or empty. `start.sh` decides whether the proxy uses it. */
  readonly caAddress: string;
}

/** Outside of the namespace. The returned function ends it, and returns why a connection has failed, if one has. */
export async function serveControlPlane(host: Host, settings: TrialSettings, revision: string) {
  let failure: string | undefined;
  const relays = relaysOf(host, settings, revision).map(({ path, to }) => {
    host.files.remove(path);
    return host.net.relay({ path }, to, (message) => {
      failure = `a connection to ${to.host}:${to.port} failed: ${message}`;
    });
  });
  const ends = await Promise.all(relays);
  return (): string | undefined => {
    for (const end of ends) end();
    return failure;
  };
}

/** In the namespace: each address leads to its socket. Each name gets its own IP address, because ports can be equal. */
export async function reachControlPlane(host: Host, settings: TrialSettings, revision: string): Promise<void> {
  const relays = relaysOf(host, settings, revision);
  const hosts = [...new Set(['localhost', ...relays.map(({ to }) => to.host)])];
  const localOf = (name: string): string => (isAddress.test(name) ? name : `127.0.0.${hosts.indexOf(name) + 1}`);
  for (const address of hosts.filter((each) => isAddress.test(each)))
    await mustRun(host, 'ip', 'addr', 'replace', address, 'dev', 'lo');
  const lines = hosts.filter((each) => !isAddress.test(each)).map((name) => `${localOf(name)} ${name}\n`);
  await resolveOnly(host, settings.folders, lines.join(''));
  for (const { path, to } of relays) await host.net.relay({ host: localOf(to.host), port: to.port }, { path });
}

/** Adds lines to /etc/hosts, and makes it the only source of names. nscd, systemd-resolved and SSSD would answer from outside the namespace. */
async function resolveOnly(host: Host, folders: Folders, lines: string): Promise<void> {
  const cover = async (name: string, text: string): Promise<void> => {
    host.files.write(`${folders.run}/${name}`, text);
    await mustRun(host, 'mount', '--bind', `${folders.run}/${name}`, `/etc/${name}`);
  };
  await cover('hosts', `${lines}${host.files.read('/etc/hosts') ?? ''}`);
  const sources = host.files.read('/etc/nsswitch.conf');
  if (sources !== undefined) await cover('nsswitch.conf', sources.replace(/^[ \t]*hosts:.*/m, 'hosts: files'));
  if (host.files.exists(nscdFolder)) await mustRun(host, 'mount', '-t', 'tmpfs', 'tmpfs', nscdFolder);
}

function relaysOf(host: Host, { folders, caAddress }: TrialSettings, revision: string) {
  const controlPlane = controlPlaneOf(host, folders, revision);
  const first = { path: `${folders.run}/control-plane`, to: controlPlane };
  const ca = hostPort(caAddress);
  if (ca === undefined || (ca.address === controlPlane.host && ca.port === controlPlane.port)) return [first];
  return [first, { path: `${folders.run}/ca`, to: { host: ca.address, port: ca.port } }];
}

function controlPlaneOf({ files }: Host, folders: Folders, revision: string): { host: string; port: number } {
  const file = `${versionPath(folders, revision)}/${artifactFiles.discoveryAddress}`;
  const at = hostPort(files.read(file)?.trim() ?? '');
  if (at === undefined) throw new Error(`${file} has no address HOST:PORT`);
  return { host: at.address, port: at.port };
}

/** Runs a program that must succeed. */
export async function mustRun(host: Host, program: string, ...args: readonly string[]): Promise<void> {
  const { status, stderr } = await host.processes.run(program, args);
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr.trim()}`);
}
