// `fairway pod apply|get|logs|exec|delete`: each sends a request to the socket of a running `fairway pod run` and
// prints the answer.
import { keyOf, runClient } from '../../../apps/pod-runner/index.ts';
import { type Pod, policyOf } from '../../../core/pod/lifecycle/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import { apiObject, columnsOf } from '../../../sim/pod/index.ts';
import type { Io } from '../../shared/io.ts';
import { printData, table, writeLine } from '../../shared/print.ts';
import { loadManifests } from '../shared/runnable-manifests.ts';
import { type SocketFlags, socketPath } from '../shared/socket.ts';

export interface GetFlags extends SocketFlags {
  readonly output?: 'yaml' | 'json' | undefined;
}

export interface DeleteFlags extends SocketFlags {
  readonly gracePeriod?: number | undefined;
}

export interface LogsFlags extends SocketFlags {
  readonly container?: string | undefined;
  readonly previous: boolean;
}

export interface ExecFlags extends SocketFlags {
  readonly container?: string | undefined;
  readonly stdin: boolean;
}

export async function applyFiles(files: readonly string[], flags: SocketFlags, io: Io): Promise<void> {
  const manifests = await loadManifests(files, io, { server: policyOf(), images: 'unknown' });
  for (const [key, what] of await clientOf(flags, io).apply(manifests)) writeLine(io.stdout, `${key} ${what}`);
}

export async function showPods(names: readonly string[], flags: GetFlags, io: Io): Promise<void> {
  const { pods, deployments } = await clientOf(flags, io).list();
  const selected = names.length === 0 ? pods : names.map((name) => named(pods, name));
  if (flags.output !== undefined) {
    const objects = selected.map(apiObject);
    const one = names.length === 1 ? objects[0] : { apiVersion: 'v1', kind: 'List', items: objects };
    return await printData(io, flags.output, one);
  }
  io.stdout.write(table([['NAME', 'READY', 'STATUS', 'RESTARTS', 'IP'], ...selected.map(rowOf)], io.columns));
  if (names.length > 0 || deployments.length === 0) return;
  const rows = deployments.map(({ key, replicas, status }) => [
    key,
    `${status.ready}/${replicas}`,
    String(status.updated),
    String(status.available),
    status.complete ? 'yes' : 'no',
  ]);
  io.stdout.write(`\n${table([['DEPLOYMENT', 'READY', 'UP-TO-DATE', 'AVAILABLE', 'COMPLETE'], ...rows], io.columns)}`);
}

export async function deleteNames(names: readonly string[], flags: DeleteFlags, io: Io): Promise<void> {
  const client = clientOf(flags, io);
  for (const reference of names) {
    await client.delete({ reference, gracePeriodSeconds: flags.gracePeriod });
    writeLine(io.stdout, `${reference} deleted`);
  }
}

export async function printLogs(pod: string, flags: LogsFlags, io: Io): Promise<void> {
  const { container, previous } = flags;
  const query = { pod, ...(container === undefined ? {} : { container }), ...(previous ? { previous: 'true' } : {}) };
  io.stdout.write(await clientOf(flags, io).logs(query));
}

interface ContainerCommand {
  readonly pod: string;
  readonly command: readonly string[];
}

/** Any failure of the command gives exit code 1, because 2, 69 and 70 have other meanings in Fairway. */
export async function execIn({ pod, command }: ContainerCommand, flags: ExecFlags, io: Io): Promise<void> {
  const streams = { stdin: flags.stdin ? io.stdin : undefined, stdout: io.stdout, stderr: io.stderr };
  const code = await clientOf(flags, io).exec({ pod, command, container: flags.container, ...streams });
  if (code === 0) return;
  writeLine(io.stderr, `command exited with ${code}`);
  io.exitCode = 1;
}

function clientOf(flags: SocketFlags, io: Io) {
  return runClient(socketPath(flags.socket, io));
}

function named(pods: readonly Pod[], name: string): Pod {
  const key = name.replace(/^pods?\//, '');
  const found = pods.find(({ metadata }) => [metadata.name, `${metadata.namespace}/${metadata.name}`].includes(key));
  if (found === undefined) throw new UsageError(`there is no pod ${key}`, { hint: '`fairway pod get` lists the pods' });
  return found;
}

function rowOf(pod: Pod): readonly string[] {
  const { ready, status, restarts } = columnsOf(pod);
  return [keyOf(pod.metadata), ready, status, String(restarts), pod.status.podIP ?? '<none>'];
}
