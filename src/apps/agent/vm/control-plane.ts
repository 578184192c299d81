// Connects the trial of a version with its control plane and its CA. Its network namespace has no network, so the
// connections go through sockets in the file system. They stay encrypted.
import { hostPort } from '../../../core/std/host-port.ts';
import { artifactFiles } from '../../../core/vm/artifact/index.ts';
import type { Host } from '../../../ports/host.ts';
import { type Folders, versionPath } from './layout.ts';

const isAddress = /^[\d.]+$|:/;

export interface TrialSettings {
  readonly folders: Folders;
  /** The machine's CA_ADDR, or empty. `start.sh` decides whether the proxy uses it. */
  readonly caAddress: string;
}

/** Outside of the namespace. The returned function ends it. */
export async function serveControlPlane(host: Host, settings: TrialSettings, revision: string): Promise<() => void> {
  const relays = relaysOf(host, settings, revision).map(({ path, to }) => {
    host.files.remove(path);
    return host.net.relay({ path }, to);
  });
  const ends = await Promise.all(relays);
  return () => {
    for (const end of ends) end();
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
  const file = `${settings.folders.run}/hosts`;
  host.files.write(file, `${lines.join('')}${host.files.read('/etc/hosts') ?? ''}`);
  await mustRun(host, 'mount', '--bind', file, '/etc/hosts');
  for (const { path, to } of relays) await host.net.relay({ host: localOf(to.host), port: to.port }, { path });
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
