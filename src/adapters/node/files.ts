// Reads and writes small files synchronously. A file is written under a temporary name and renamed, so that no reader sees part of it.
import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';
import { gunzip } from 'node:zlib';
import type { HostFiles, WriteOptions } from '../../ports/host.ts';

export const nodeFiles: HostFiles = {
  read: (path, maxBytes) => {
    try {
      return maxBytes === undefined ? readFileSync(path, 'utf8') : readRegularFile(path, maxBytes);
    } catch {
      return undefined;
    }
  },
  exists: existsSync,
  stamp: (path) => {
    try {
      const { dev, ino, size, ctimeNs } = statSync(path, { bigint: true });
      return [dev, ino, size, ctimeNs].join(' ');
    } catch {
      return undefined;
    }
  },
  gunzip: (bytes, maxBytes) =>
    new Promise((resolve) => {
      gunzip(bytes, { maxOutputLength: maxBytes }, (error, unpacked) => resolve(error === null ? unpacked : undefined));
    }),
  sha256: async (bytes) =>
    Buffer.from(await crypto.subtle.digest('SHA-256', bytes as Uint8Array<ArrayBuffer>)).toString('hex'),
  write: (path, content, options) => {
    try {
      writeWhole(path, content, { mode: 0o644, ...options });
      return undefined;
    } catch (error) {
      return `${path}: ${String(error)}`;
    }
  },
  remove: removeIfPossible,
};

/** Does not open devices, because that can have side effects. Reads only the reported size, which is 0 for endless files in /proc. */
function readRegularFile(path: string, maxBytes: number): string | undefined {
  if (!statSync(path).isFile()) return undefined;
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  try {
    const { size } = fstatSync(descriptor);
    if (size > maxBytes) return undefined;
    const bytes = Buffer.alloc(size);
    return bytes.toString('utf8', 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}

/** Keeps the file if its folder has become read-only. */
function removeIfPossible(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // A leftover file does no harm.
  }
}

function writeWhole(path: string, content: string | Uint8Array, options: WriteOptions): void {
  if (path.startsWith('/dev/')) return writeFileSync(path, content); // a device
  const partial = `${path}.${process.pid}.new`;
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(partial, content, options);
    renameSync(partial, path);
  } catch (error) {
    removeIfPossible(partial);
    if (!isInPlaceOnly(path, error)) throw error;
    writeFileSync(path, content);
  }
}

/**
 * A file that is a mount itself (a termination message's path) can be written, but not replaced. Not used on a full disk, where it would
 * lose the old content.
 */
function isInPlaceOnly(path: string, error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException;
  return ['EBUSY', 'EROFS', 'EACCES', 'EPERM'].includes(code) && existsSync(path);
}
