// `fairway pod run`: starts the pods on a node that it creates, prints their changes, and ends everything before it
// returns.
import { mkdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cleanCri, criNode } from '../../../adapters/cri/index.ts';
import type { Folders } from '../../../adapters/pod-runtime/run-folders.ts';
import { processNode } from '../../../adapters/process-runtime/index.ts';
import { objectStore, PodHost, serve } from '../../../apps/pod-runner/index.ts';
import { policyOf } from '../../../core/pod/lifecycle/index.ts';
import { UsageError } from '../../../core/std/errors.ts';
import type { PodNode } from '../../../ports/pod-node.ts';
import type { Io } from '../../shared/io.ts';
import { writeLine } from '../../shared/print.ts';
import { echoMs } from '../../shared/stop-signal.ts';
import { systemFailure } from '../../shared/system-error.ts';
import { type KubeletFlags, policyOptions } from '../shared/kubelet-flags.ts';
import { loadManifests } from '../shared/runnable-manifests.ts';
import { runFolder, socketPath, stateFolder } from '../shared/socket.ts';
import { podPrinter } from './print.ts';

export interface RunFlags extends KubeletFlags {
  readonly runtime: 'process' | 'cri';
  readonly endpoint: string;
  readonly clean: boolean;
  readonly image: readonly string[];
  readonly network: 'own' | 'host';
  readonly isolation: 'namespaces' | 'groups';
  readonly timing: 'ideal' | 'kubelet';
  readonly logs?: string;
  readonly socket?: string;
  readonly output?: 'yaml' | 'json';
  readonly watch: boolean;
  readonly quiet: boolean;
}

export async function runPods(files: readonly string[], flags: RunFlags, io: Io): Promise<void> {
  checkFlags(files, flags);
  if (flags.clean) return await clean(flags, io);
  const images = imagesOf(flags.image, io);
  const policy = policyOf({ ...policyOptions(flags), timing: flags.timing, seed: io.nowMs(), nodeName: 'localhost' });
  const known = flags.runtime === 'cri' ? 'pulled' : new Set(images.keys());
  const manifests = await loadManifests(files, io, { server: policy, images: known });
  const node = await nodeOf(flags, images, io);
  for (const note of node.notes) writeLine(io.stderr, `note: ${note}`);
  const printer = podPrinter(io, flags);
  const host = new PodHost({
    policy: { ...policy, hostIP: node.hostIP },
    node,
    objects: objectStore(),
    observer: printer,
    nowMs: io.nowMs,
  });
  const socket = await serve(host, socketPath(flags.socket, io)).catch(async (error: unknown) => {
    await node.close();
    throw error;
  });
  const signals = listenToSignals(host, node, io);
  // Without a reader (`| head`), the pods would run unseen.
  if (flags.output === undefined || flags.watch) void io.stdout.readerGone?.then(() => host.deleteAll());
  try {
    host.apply(manifests);
    await Promise.race([host.idle(), signals.forced]);
    await printer.end(host.pods());
    if (signals.wasForced() || host.pods().some(({ status }) => status.phase === 'Failed')) io.exitCode = 1;
  } finally {
    signals.stop();
    host.stop();
    await socket.close();
    await node.close();
  }
}

function checkFlags(files: readonly string[], { runtime, image, clean: cleans }: RunFlags): void {
  if (cleans && runtime !== 'cri')
    throw new UsageError('--clean needs --runtime cri', { hint: 'processes leave nothing behind' });
  if (cleans && files.length > 0)
    throw new UsageError('--clean takes no files', { hint: 'it only removes what earlier runs left behind' });
  if (!cleans && files.length === 0)
    throw new UsageError('no manifest given', { hint: 'name a file: fairway pod run pod.yaml' });
  if (runtime === 'cri' && image.length > 0)
    throw new UsageError('--image needs --runtime process', { hint: 'a CRI runtime pulls the images itself' });
}

async function clean(flags: RunFlags, io: Io): Promise<void> {
  const notes = await cleanCri({ socket: socketOf(flags), folders: foldersFor('cri', io) });
  for (const note of notes) writeLine(io.stderr, `note: ${note}`);
}

async function nodeOf(flags: RunFlags, images: ReadonlyMap<string, string>, io: Io): Promise<PodNode> {
  const logFolder = flags.logs === undefined ? join(stateFolder(io), 'logs') : resolve(io.cwd, flags.logs);
  createFolder(logFolder);
  const folders = foldersFor(flags.runtime, io);
  if (flags.runtime === 'cri') return await criNode({ socket: socketOf(flags), folders, logFolder });
  const { network, isolation } = flags;
  return processNode({ folders, logFolder, images, network, isolation });
}

/** At the start, because a failure later would end the run in the middle. */
function createFolder(path: string): void {
  try {
    mkdirSync(path, { recursive: true });
  } catch (error) {
    throw systemFailure(error, `create the folder ${path} for logs`);
  }
}

function foldersFor(runtime: RunFlags['runtime'], io: Io): Folders {
  const name = runtime === 'cri' ? 'cri' : 'pods';
  return { state: join(stateFolder(io), name), memory: join(runFolder(io), name) };
}

/** The path in `unix:///path`. */
function socketOf({ endpoint }: RunFlags): string {
  const found = /^unix:\/\/(\/.+)$/.exec(endpoint);
  if (found === null) throw new UsageError(`--endpoint ${endpoint} is not a socket`, { hint: 'write unix:///PATH' });
  return found[1] ?? '';
}

interface Signals {
  /** Settles after the second signal, when all pods are killed. */
  readonly forced: Promise<void>;
  readonly wasForced: () => boolean;
  stop(): void;
}

/** The first signal deletes every pod with its grace period, the second kills them. */
function listenToSignals(host: PodHost, node: PodNode, io: Io): Signals {
  const { promise, resolve: force } = Promise.withResolvers<void>();
  let firstMs: number | undefined;
  let wasForced = false;
  const onSignal = (name: NodeJS.Signals) => {
    if (firstMs === undefined) {
      firstMs = io.nowMs();
      writeLine(io.stderr, `${name}: deleting the pods; a second signal kills them`);
      host.deleteAll();
    } else if (!wasForced && io.nowMs() - firstMs >= echoMs) {
      wasForced = true;
      writeLine(io.stderr, `${name}: killing the pods`);
      setTimeout(stop, echoMs).unref(); // a third signal ends the process, in case the runtime hangs
      force(node.close());
    }
  };
  const names = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
  function stop(): void {
    for (const name of names) process.off(name, onSignal);
  }
  for (const name of names) process.on(name, onSignal);
  return { forced: promise, wasForced: () => wasForced, stop };
}

function imagesOf(flags: readonly string[], io: Io): ReadonlyMap<string, string> {
  return new Map(
    flags.map((flag) => {
      const at = flag.lastIndexOf('=');
      if (at < 1) throw new UsageError(`--image ${flag} names no folder`, { hint: 'write NAME=FOLDER' });
      const folder = resolve(io.cwd, flag.slice(at + 1));
      if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
        throw new UsageError(`--image ${flag}: there is no folder ${folder}`, { hint: 'write NAME=FOLDER' });
      return [flag.slice(0, at), folder] as const;
    }),
  );
}
