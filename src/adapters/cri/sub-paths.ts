// Mounts each subPath where no container can write, as the kubelet does. The runtime gets only a path, and a running container
// could replace a path in its volume with a link to any file of the machine (CVE-2017-1002101).
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { existsSync, fstatSync, mkdirSync, readdirSync, rmdirSync, statSync, unlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Folders } from '../pod-runtime/run-folders.ts';
import { currentRunName, runStateOf } from '../pod-runtime/run-name.ts';

/** The mounts for one start of a container. The container has its own mounts afterwards. */
export interface SubPathMounts extends Disposable {
  /** Mounts an open file or folder, and returns the mount point. */
  readonly add: (descriptor: number) => string;
}

/** @param parents the folders of all runs */
export function subPathMounts(parents: Folders): SubPathMounts {
  const points: string[] = [];
  return {
    add: (descriptor) => {
      mkdirSync(folderIn(parents), { recursive: true, mode: 0o700 });
      const point = join(folderIn(parents), `${currentRunName()}_${randomUUID()}`);
      if (fstatSync(descriptor).isDirectory()) mkdirSync(point);
      else writeFileSync(point, '');
      points.push(point);
      const args = ['--no-canonicalize', '--bind', '/proc/self/fd/3', point];
      execFileSync('mount', args, { stdio: ['ignore', 'ignore', 'pipe', descriptor] });
      return point;
    },
    [Symbol.dispose]: () => points.forEach(tryToRemove),
  };
}

/** Removes the mounts that remain after kill -9. */
export function removeEndedSubPaths(parents: Folders): void {
  const folder = folderIn(parents);
  for (const name of existsSync(folder) ? readdirSync(folder) : [])
    if (runStateOf(name.split('_')[0] ?? '') === 'ended') tryToRemove(join(folder, name));
}

/** Not in the folder of a run, because removing that with its contents would empty a mounted hostPath. */
function folderIn({ memory }: Folders): string {
  return join(memory, 'sub-paths');
}

function tryToRemove(point: string): void {
  spawnSync('umount', ['--lazy', point]);
  try {
    if (statSync(point).isDirectory()) rmdirSync(point);
    else unlinkSync(point);
  } catch {
    // It is still mounted, so a later run tries again.
  }
}
