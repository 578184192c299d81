// Creates a pod's volumes as directories below the pod's folder. A hostPath is mounted directly.
import {
  chmodSync,
  chownSync,
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readlinkSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import type { VolumeMount, VolumePlan } from '../../core/pod/container/index.ts';
import type { PodOnNode } from '../../ports/pod-node.ts';
import { realPathBelow } from '../node/path-below.ts';
import type { Folders } from './run-folders.ts';

export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

/** The path of each volume by name. */
export type Volumes = ReadonlyMap<string, string>;

/** Throws if a volume refers to an object that does not exist. */
export function writeVolumes({ state, memory }: Folders, pod: Pick<PodOnNode, 'volumes' | 'fsGroup'>): Volumes {
  const plans = pod.volumes();
  if (!plans.found) throw new Error(plans.message);
  return new Map(
    plans.value.map((plan) => {
      const folder = join(plan.kind === 'files' ? memory : state, 'volumes', plan.name);
      return [plan.name, writeVolume(plan, folder, pod.fsGroup)];
    }),
  );
}

/**
 * The bind mounts of a container. A missing subPath is created as a directory with the mode of its volume.
 * @param sourceOf gets the file descriptor of a subPath, which is closed afterwards
 */
export function bindMounts(
  volumes: Volumes,
  mounts: readonly VolumeMount[],
  sourceOf = pathOfOpen,
): readonly BindMount[] {
  return mounts.map(({ volume, mountPath, subPath, readOnly }) => {
    const path = volumes.get(volume) ?? '';
    // As containerd does for a hostPath without a type.
    if (!existsSync(path)) mkdirSync(path, { recursive: true });
    if (subPath === undefined) return { source: path, target: mountPath, readOnly };
    const open = openSubPath(path, subPath);
    try {
      return { source: sourceOf(open), target: mountPath, readOnly };
    } finally {
      closeSync(open);
    }
  });
}

/** Returns the volume's path. */
function writeVolume(plan: VolumePlan, folder: string, fsGroup: number | undefined): string {
  if (plan.kind === 'host') return hostPath(plan.path, plan.type);
  mkdirSync(folder, { recursive: true });
  chmodSync(folder, 0o777); // like the kubelet: the container can run as any user
  if (fsGroup !== undefined && process.getuid?.() === 0) {
    chownSync(folder, -1, fsGroup);
    chmodSync(folder, 0o2777);
  }
  if (plan.kind === 'empty') return folder;
  writeFiles(folder, plan.files, fsGroup);
  for (const path of plan.folders)
    if (!existsSync(join(folder, path))) mkdirSync(join(folder, path), { recursive: true });
  return folder;
}

/** The kubelet lets the group of `fsGroup` read the files of these volumes, whatever their mode is. */
const groupReads = 0o440;

function writeFiles(
  folder: string,
  files: Extract<VolumePlan, { kind: 'files' }>['files'],
  fsGroup: number | undefined,
): void {
  for (const { path, content, mode } of files) {
    const file = join(folder, path);
    mkdirSync(dirname(file), { recursive: true });
    rmSync(file, { force: true });
    writeFileSync(file, content, { mode: 0o600 });
    const hasGroup = fsGroup !== undefined && process.getuid?.() === 0;
    if (hasGroup) chownSync(file, -1, fsGroup);
    chmodSync(file, hasGroup ? mode | groupReads : mode);
  }
}

/** Checks or creates a hostPath according to its type. Like the kubelet, it does not check the empty type. */
function hostPath(path: string, type: string): string {
  if (type === 'DirectoryOrCreate') mkdirSync(path, { recursive: true });
  if (type === 'FileOrCreate' && !existsSync(path)) writeFileSync(path, '');
  if (type === '') return path;
  const stats = existsSync(path) ? statSync(path) : undefined;
  const fits = type.startsWith('Directory') ? stats?.isDirectory() : type.startsWith('File') ? stats?.isFile() : stats;
  if (fits === undefined || fits === false)
    throw new Error(`hostPath type check failed: ${path} is not a ${type.toLowerCase()}`);
  return path;
}

/** Linux's O_PATH, which opens a pipe or a device without any effect on it. */
const onlyPath = 0o10000000;

/**
 * Returns a file descriptor. Throws if symbolic links lead out of the volume. Each name is looked up in its open folder and
 * checked when it is open, because a running container can replace it at any time.
 */
function openSubPath(volume: string, subPath: string): number {
  let open = openSync(volume, onlyPath);
  const root = pathOfOpen(open);
  try {
    for (const name of subPath.split('/').filter((part) => part !== '' && part !== '.')) {
      const folder = open;
      const next = `${linkTo(folder)}/${name}`;
      const isNew = !existsSync(next);
      if (isNew) mkdirSync(next);
      open = openSync(next, onlyPath);
      closeSync(folder);
      if (realPathBelow(root, pathOfOpen(open)) === undefined) throw new Error(`subPath ${subPath} leaves its volume`);
      if (isNew) chmodSync(linkTo(open), statSync(volume).mode);
    }
    return open;
  } catch (error) {
    closeSync(open);
    throw error;
  }
}

const linkTo = (descriptor: number): string => `/proc/self/fd/${descriptor}`;

const pathOfOpen = (descriptor: number): string => readlinkSync(linkTo(descriptor));
