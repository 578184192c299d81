// Finds the manifests below a folder, except those that .fairwayignore excludes, in an order that does not depend on the disk.
import { type Dirent, readdirSync, statSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { hasInvalidUtf8 } from '../../adapters/node/path-below.ts';
import { UsageError } from '../../core/std/errors.ts';
import { compareCodePoints } from '../../core/std/order.ts';
import type { Io } from '../shared/io.ts';
import { type Ignores, ignoresAt, ignoresOf, isIgnored } from './ignore.ts';

const manifestName = /\.(?:ya?ml|json)$/i;
/** The third name that kustomize accepts for its file. */
const kustomizationName = 'Kustomization';

/** The files below a folder. Their names begin with the folder's name as given. */
export function filesBelow(folder: string, io: Pick<Io, 'cwd' | 'env'>): readonly string[] {
  return walk(folder, io, ignoresAt(resolve(io.cwd, folder), io));
}

/** Links to folders are not followed, because they may form cycles or leave the folder. */
function walk(folder: string, io: Pick<Io, 'cwd' | 'env'>, ignores: Ignores): readonly string[] {
  const at = resolve(io.cwd, folder);
  const entries = readdirSync(at, { withFileTypes: true }).sort((a, b) => compareCodePoints(a.name, b.name));
  return entries.flatMap((entry) => {
    const name = join(folder, entry.name);
    const path = join(at, entry.name);
    const isFolder = entry.isDirectory();
    if (entry.name.startsWith('.') || entry.name === 'node_modules' || isIgnored(ignores, path, isFolder)) return [];
    if (isFolder && hasInvalidUtf8(entry.name))
      throw new UsageError(`cannot read ${name}: its name is not UTF-8`, { hint: 'rename the folder' });
    if (isFolder) return walk(name, io, ignoresOf(path, ignores, io));
    const isManifest = manifestName.test(entry.name) || entry.name === kustomizationName;
    return isManifest && isFile(entry, path) ? [relativeName(name)] : [];
  });
}

function isFile(entry: Dirent, path: string): boolean {
  return entry.isFile() || (entry.isSymbolicLink() && leadsToFile(path));
}

/** False for broken and cyclic links. */
function leadsToFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

function relativeName(name: string): string {
  return relative('', name).startsWith('..') || name.startsWith('/') ? name : join(name);
}
