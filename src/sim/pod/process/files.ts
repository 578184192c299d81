// The files of a simulated pod. Files in a volume belong to the pod and remain after a container restarts. All other
// files belong to one run of a container; its next run starts without them.
import { isReadOnlyVolume } from '../../../core/pod/container/index.ts';
import type { Container } from '../../../core/pod/lifecycle/index.ts';
import { asObject, nameOf, objectAt, objectsAt, textAt } from '../../../core/std/json.ts';

/** The files that exist for one run of a container. Paths are absolute. */
export interface FileView {
  /** Collects the paths that a process tests or reads, and does not find. */
  readonly missed?: Set<string>;
  /** Grows with each change of any file of the pod. */
  readonly version: number;
  /** The number of files of the pod. */
  count(): number;
  exists(path: string): boolean;
  /** False on a read-only file system. `write` and `remove` do not check this, so callers must. */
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

/** A file system without files, for a pod with this spec. */
export function podFiles(spec: object = {}): PodFiles {
  const volumes = objectsAt(asObject(spec), 'volumes');
  const readOnly = new Set(volumes.filter(isReadOnlyVolume).map(nameOf));
  const disk: Disk = { contents: new Map(), folders: new Map(), version: 0, calls: [] };
  return {
    view: (container, instance) => viewOf(disk, locator(container, instance, readOnly)),
    onNextChange: (call) => void disk.calls.push(call),
  };
}

interface Disk {
  /** The text of each file, by its key. A folder from `mkdir` is an empty file. */
  readonly contents: Map<string, string>;
  /** The keys in each folder that has files. */
  readonly folders: Map<string, Set<string>>;
  version: number;
  readonly calls: (() => void)[];
}

interface Place {
  readonly key: string;
  readonly isWritable: boolean;
  /** The mount point of a whole volume, or a folder that every image has. */
  readonly alwaysExists: boolean;
}

function locator(container: Container, instance: string, readOnly: ReadonlySet<string>): (path: string) => Place {
  const mounts = mountsOf(container);
  const folder = textAt(asObject(container), 'workingDir');
  const isRootWritable = objectAt(asObject(container), 'securityContext')['readOnlyRootFilesystem'] !== true;
  return (written) => {
    const path = normalize(folder && /^[^/]/.test(written) ? `${folder}/${written}` : written);
    const mount = findMount(mounts, path);
    if (mount !== undefined) {
      const key = `volume ${mount.volume}${path.slice(mount.at.length)}`;
      return {
        key,
        isWritable: !mount.isReadOnly && !readOnly.has(mount.name),
        alwaysExists: path === mount.at && mount.volume === mount.name,
      };
    }
    // A relative path can be in a mount, because the image decides about the working folder.
    const isWritable = isRootWritable || !path.startsWith('/') || /^\/(?:dev|proc)\//.test(path);
    return { key: `run ${instance} ${path}`, isWritable, alwaysExists: ['/', '/tmp', '/etc', '.'].includes(path) };
  };
}

/** Linux rejects longer paths. */
const longestPath = 4096;

/** Removes `//`, `./` and a final slash. Replaces /var/run by /run, because it is a link in usual images. */
function normalize(path: string): string {
  return path
    .slice(0, longestPath)
    .replaceAll(/\/(?:\.?\/)+/g, '/')
    .replace(/^\.\/(?=.)|(?<=.)\/$|^\/var(?=\/run(?:\/|$))/g, '');
}

function viewOf(disk: Disk, locate: (path: string) => Place): FileView {
  const { contents } = disk;
  return {
    get version() {
      return disk.version;
    },
    count: () => contents.size,
    isWritable: (path) => locate(path).isWritable,
    exists: (path) => {
      const { key, alwaysExists } = locate(path);
      return alwaysExists || matching(disk, key).length > 0;
    },
    read: (path) => contents.get(locate(path).key),
    write: (path, text) => write(disk, locate(path).key, text),
    remove: (path) => {
      for (const key of matching(disk, locate(path).key)) remove(disk, key);
    },
  };
}

/** The existing keys. The last name of `key` may have one `*`. */
function matching({ contents, folders }: Disk, key: string): readonly string[] {
  const [start = '', end] = key.split('*', 2);
  const candidates = end === undefined ? [key] : [...(folders.get(start.slice(0, start.lastIndexOf('/'))) ?? [])];
  return candidates.filter(
    (each) => each.startsWith(start) && each.endsWith(end ?? '') && (contents.has(each) || folders.has(each)),
  );
}

/** Deeper folders are not recorded, because a script can build very long paths. */
const mostDepth = 16;

function write(disk: Disk, key: string, text: string): void {
  if (disk.contents.get(key) === text) return;
  disk.contents.set(key, text);
  const [top = '', ...names] = key.split('/', mostDepth);
  let folder = top;
  for (const name of names) {
    const child = `${folder}/${name}`;
    disk.folders.set(folder, (disk.folders.get(folder) ?? new Set()).add(child));
    folder = child;
  }
  changed(disk);
}

function remove(disk: Disk, key: string): void {
  for (const child of disk.folders.get(key) ?? []) remove(disk, child);
  if ([disk.contents.delete(key), disk.folders.delete(key)].includes(true)) changed(disk);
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
              at: normalize(mountPath).replace(/\/$/, ''),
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
