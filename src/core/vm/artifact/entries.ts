// Which entries an archive may have. The same rules apply to building and unpacking, so what was built can be unpacked.
// An archive may have regular files, folders, and symbolic links to places inside of it.

import { escapeControls } from '../../std/escape-controls.ts';

export interface ArchiveEntry {
  /** The path, relative to the archive. A folder may end with a slash. */
  readonly name: string;
  readonly type: string;
  readonly mode: number;
  /** The target of a link. */
  readonly linkname?: string | null;
}

/** Names so far: the spelling of each path, by its form without upper case. Folders that only files name are included. */
type SeenNames = Map<string, { readonly name: string; readonly isFolder: boolean }>;

/** Returns a function that checks the entries of one archive in their order. Its result says why an entry is refused; undefined accepts it. */
export function entryCheck(): (entry: ArchiveEntry) => string | undefined {
  const seen: SeenNames = new Map();
  return (entry) => {
    const name = entry.name.replace(/\/$/, '');
    const because = nameProblem(name) ?? typeProblem(entry) ?? linkProblem(entry, name);
    if (because !== undefined) return `${JSON.stringify(entry.name)} ${because}`;
    return addName(seen, name, entry.type === 'directory');
  };
}

function nameProblem(name: string): string | undefined {
  if (name.startsWith('/')) return 'is an absolute path';
  const parts = name.split('/');
  if (parts.includes('..')) return 'leads out of the folder';
  if (parts.includes('') || parts.includes('.') || escapeControls(name) !== name) return 'is not a valid path';
  return undefined;
}

function typeProblem({ type, mode }: ArchiveEntry): string | undefined {
  if (type !== 'file' && type !== 'directory' && type !== 'symlink')
    return `is a ${type}, but only files, folders and symbolic links are allowed`;
  return (mode & 0o7000) === 0 ? undefined : 'has a setuid, setgid or sticky bit';
}

/** `..` is allowed only at the start of a target. After a name it could follow another link, to a place outside. */
function linkProblem({ type, linkname }: ArchiveEntry, name: string): string | undefined {
  if (type !== 'symlink') return undefined;
  const target = linkname ?? '';
  const [, parents = '', rest = ''] = /^((?:\.\.(?:\/|$))*)(.*)$/s.exec(target) ?? [];
  const isInside = parents.split('..').length <= name.split('/').length;
  if (target !== '' && isInside && (rest === '' || nameProblem(rest) === undefined)) return undefined;
  return `is a link to ${JSON.stringify(target)}, which may be outside of the folder`;
}

/** Adds a path and its folders, or returns why it cannot. A file system that ignores case would mix up names that differ only in it. */
function addName(seen: SeenNames, name: string, isFolder: boolean): string | undefined {
  const parts = name.split('/');
  for (let length = 1; length <= parts.length; length++) {
    const path = parts.slice(0, length).join('/');
    const isLast = length === parts.length;
    const key = path.normalize('NFC').toLowerCase();
    const before = seen.get(key);
    const shown = JSON.stringify(path);
    if (before !== undefined && before.name !== path)
      return `${shown} and ${JSON.stringify(before.name)} differ only in case`;
    if (before !== undefined && !(before.isFolder && (isFolder || !isLast)))
      return `${shown} ${isLast ? 'occurs twice' : 'is not a folder'}`;
    seen.set(key, { name: path, isFolder: isFolder || !isLast });
  }
  return undefined;
}
