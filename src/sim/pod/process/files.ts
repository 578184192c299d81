// The files of a simulated pod. Files in a volume belong to the pod and remain after a container restarts. All other
// files belong to one run of a container; its next run starts without them.
import type { Container } from '../../../core/pod/lifecycle/index.ts';

/** The files that exist for one run of a container. Paths are absolute. */
export interface FileView {
  /** Grows with each change of any file of the pod. */
  readonly version: number;
  exists(path: string): boolean;
  read(path: string): string | undefined;
  write(path: string, text: string): void;
  remove(path: string): void;
}

export interface PodFiles {
  view(container: Container, instance: string): FileView;
  /** Calls back once, during the next change of a file. */
  onNextChange(call: () => void): void;
}

/** A file system without files. */
export function podFiles(): PodFiles {
  const disk: Disk = { contents: new Map(), version: 0, calls: [] };
  return {
    view: (container, instance) => {
      const mounts = mountsOf(container);
      return viewOf(disk, (path) => keyOf(path, mounts, instance));
    },
    onNextChange: (call) => void disk.calls.push(call),
  };
}

interface Disk {
  readonly contents: Map<string, string>;
  version: number;
  readonly calls: (() => void)[];
}

function viewOf(disk: Disk, key: (path: string) => string): FileView {
  const { contents } = disk;
  return {
    get version() {
      return disk.version;
    },
    exists: (path) => contents.has(key(path)),
    read: (path) => contents.get(key(path)),
    write: (path, text) => {
      if (contents.get(key(path)) === text) return;
      contents.set(key(path), text);
      changed(disk);
    },
    remove: (path) => {
      if (contents.delete(key(path))) changed(disk);
    },
  };
}

function changed(disk: Disk): void {
  disk.version++;
  for (const call of disk.calls.splice(0)) call();
}

interface Mount {
  /** Of the volume. */
  readonly name: string;
  readonly at: string;
  readonly volume: string;
}

/** Mounts with the longest path first, because a mount inside another one takes precedence. */
function mountsOf(container: Container): readonly Mount[] {
  const mounts = container['volumeMounts'];
  if (!Array.isArray(mounts)) return [];
  return (mounts as readonly Readonly<Record<string, unknown>>[])
    .flatMap(({ name, mountPath, subPathExpr, subPath = subPathExpr }) =>
      typeof name === 'string' && typeof mountPath === 'string'
        ? [
            {
              name,
              at: mountPath.replace(/\/+$/, ''),
              volume: typeof subPath === 'string' ? `${name}/${subPath}` : name,
            },
          ]
        : [],
    )
    .sort((a, b) => b.at.length - a.at.length);
}

/** The mount of the container that contains a file. */
export function mountAt(container: Container, path: string): Mount | undefined {
  return findMount(mountsOf(container), path);
}

function findMount(mounts: readonly Mount[], path: string): Mount | undefined {
  return mounts.find(({ at }) => path === at || path.startsWith(`${at}/`));
}

function keyOf(path: string, mounts: readonly Mount[], instance: string): string {
  const mount = findMount(mounts, path);
  return mount === undefined ? `run ${instance} ${path}` : `volume ${mount.volume}${path.slice(mount.at.length)}`;
}
