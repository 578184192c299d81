// Public API of the CRI runtime: runs pods in containerd, or in another runtime with CRI v1, on this machine.
import { networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { TransientError } from '../../core/std/errors.ts';
import type { PodNode, PodOnNode } from '../../ports/pod-node.ts';
import {
  createRunFolders,
  type Folders,
  foldersOfPod,
  removeEndedRuns,
  removeFolders,
} from '../pod-runtime/run-folders.ts';
import { currentRunName } from '../pod-runtime/run-name.ts';
import { CriClient } from './client.ts';
import { RuntimeService } from './generated/api_pb.js';
import { Relist } from './relist.ts';
import { CriPod } from './runtime.ts';
import { type Cleaned, labelsOf, removeAllOf, removeLeftovers } from './sandboxes.ts';
import { removeEndedSubPaths, subPathMounts } from './sub-paths.ts';

export interface CriNodeOptions {
  /** The path of the runtime's unix socket. */
  readonly socket: string;
  /** For volumes and temporary files. Each `pod run` creates a folder in each, and deletes it when it ends. */
  readonly folders: Folders;
  /** Log files are `NAMESPACE_POD_UID/CONTAINER/RESTARTS.log` below it. */
  readonly logFolder: string;
}

/**
 * Connects, and removes the sandboxes of earlier runs that have ended. Rejects with a TransientError if the runtime is
 * not ready.
 */
export async function criNode(options: CriNodeOptions): Promise<PodNode> {
  const client = new CriClient(options.socket);
  const { cleaned, version } = await prepare(client, options);
  const run = currentRunName();
  const labels = labelsOf(run);
  const relist = new Relist(client, run);
  const folders = createRunFolders(options.folders);
  const open = new Set<CriPod>();
  const hostIP = machineAddress();
  let closed: Promise<void> | undefined;
  const closeAll = async () => {
    await Promise.allSettled([...open].map((pod) => pod.close()));
    relist.close();
    await removeAllOf(client, run)
      .catch((cause: unknown) => {
        throw notRemoved(options.socket, cause);
      })
      .finally(() => client.close());
    removeFolders(folders);
  };
  return {
    hostIP,
    notes: [`Pods run in ${version}.`, ...notesOf(cleaned)],
    open(pod: PodOnNode) {
      const logFolder = join(options.logFolder, `${pod.namespace}_${pod.name}_${pod.uid}`);
      const onClosed = () => open.delete(created);
      const created = new CriPod(pod, {
        client,
        relist,
        hostIP,
        labels,
        folders: foldersOfPod(folders, pod.uid),
        logFolder,
        subPathMounts: () => subPathMounts(options.folders),
        onClosed,
      });
      open.add(created);
      return created;
    },
    close: () => (closed ??= closeAll()),
  };
}

/** Removes the sandboxes of runs that have ended. Returns messages for the user. */
export async function cleanCri(options: Omit<CriNodeOptions, 'logFolder'>): Promise<readonly string[]> {
  const client = new CriClient(options.socket);
  const { cleaned } = await prepare(client, options);
  client.close();
  const notes = notesOf(cleaned);
  return notes.length > 0 ? notes : ['There was nothing to remove.'];
}

interface Prepared {
  readonly cleaned: Cleaned;
  readonly version: string;
}

async function prepare(client: CriClient, { socket, folders }: Omit<CriNodeOptions, 'logFolder'>): Promise<Prepared> {
  try {
    const { runtimeName, runtimeVersion } = await client.call(RuntimeService.method.version, {});
    const { status } = await client.call(RuntimeService.method.status, {});
    const missing = status?.conditions.filter((condition) => !condition.status && required.has(condition.type)) ?? [];
    if (missing.length > 0)
      throw new Error(missing.map(({ type, message }) => `${type} is false: ${message}`).join('; '));
    removeEndedSubPaths(folders);
    removeEndedRuns(folders);
    return { cleaned: await removeLeftovers(client), version: `${runtimeName} ${runtimeVersion}` };
  } catch (cause) {
    client.close();
    throw new TransientError(`the container runtime at ${socket} is not ready: ${messageOf(cause)}`, { cause });
  }
}

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

function notRemoved(socket: string, cause: unknown): TransientError {
  return new TransientError(`cannot remove the pods from the container runtime at ${socket}: ${messageOf(cause)}`, {
    cause,
    hint: 'when the runtime works again, run fairway pod run --runtime cri --clean',
  });
}

const required: ReadonlySet<string> = new Set(['RuntimeReady', 'NetworkReady']);

function notesOf({ removed, elsewhere }: Cleaned): readonly string[] {
  return [
    ...(removed > 0 ? [`Removed ${removed} sandboxes of runs that have ended.`] : []),
    ...(elsewhere > 0
      ? [`Kept ${elsewhere} sandboxes of runs in other PID namespaces, which may still be running.`]
      : []),
  ];
}

/** The machine's first IPv4 address that is not a loopback address. */
function machineAddress(): string {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
  return all.find(({ internal, family }) => !internal && family === 'IPv4')?.address ?? '127.0.0.1';
}
