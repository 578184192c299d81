// The files of a simulated pod. Files in a volume belong to the pod and remain after a container restarts. All other
// files belong to one run of a container; its next run starts without them.
import type { Container } from '../../../core/pod/lifecycle/index.ts';
import { asObject, nameOf, objectAt, objectsAt } from '../../../core/std/json.ts';

/** The files that exist for one run of a container. Paths are absolute. */
export interface FileView {
  /** Grows with each change of any file of the pod. */
  readonly version: number;
  exists(path: string): boolean;
  /** `write` and `remove` do not check it. */
  isWritable(path: string): boolean;
  read(path: string): string | undefined;
  write(path: string, text: string): void;
  remove(path: string): void;
}

export interface PodFiles {
  view(container: Container, instance: string): FileView;
  /** Calls back once, during the next change of a file. */
  onNextChange(call: () => void): void;
}

/** The kubelet mounts volumes of these types read-only. */
const readOnlyTypes = ['configMap', 'secret', 'downwardAPI', 'projected', 'image'];

/** A file system without files, for a pod with this spec. */
export function podFiles(spec: object = {}): PodFiles {
  const volumes = objectsAt(asObject(spec), 'volumes');
  const readOnly = new Set(volumes.filter((each) => readOnlyTypes.some((type) => type in each)).map(nameOf));
  const disk: Disk = { contents: new Map(), version: 0, calls: [] };
  return {
    view: (container, instance) => {
      const mounts = mountsOf(container);
      const isRootWritable = objectAt(asObject(container), 'securityContext')['readOnlyRootFilesystem'] !== true;
      const isWritable = (path: string): boolean => {
        const mount = findMount(mounts, path);
        if (mount !== undefined) return !mount.isReadOnly && !readOnly.has(mount.name);
        // A relative path can be in a mount, because the image decides about the working folder.
        return isRootWritable || !path.startsWith('/') || /^\/(?:dev|proc)\//.test(path);
      };
      return viewOf(disk, (path) => keyOf(path, mounts, instance), isWritable);
    },
    onNextChange: (call) => void disk.calls.push(call),
  };
}

interface Disk {
  readonly contents: Map<string, string>;
  version: number;
  readonly calls: (() => void)[];
}

function viewOf(disk: Disk, key: (path: string) => string, isWritable: FileView['isWritable']): FileView {
  const { contents } = disk;
  return {
    get version() {
      return disk.version;
    },
    isWritable,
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
  readonly isReadOnly: boolean;
}

/** Mounts with the longest path first, because a mount inside another one takes precedence. */
function mountsOf(container: Container): readonly Mount[] {
  const mounts = container['volumeMounts'];
  if (!Array.isArray(mounts)) return [];
  return (mounts as readonly Readonly<Record<string, unknown>>[])
    .flatMap(({ name, mountPath, readOnly, subPathExpr, subPath = subPathExpr }) =>
      typeof name === 'string' && typeof mountPath === 'string'
        ? [
            {
              name,
              isReadOnly: readOnly === true,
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
