// Reads files, folders and standard input as UTF-8, each up to the limit of bytes. Every file is read once, under the name that the caller gave, in
// an order that does not depend on the disk.
import { isAscii, isUtf8 } from 'node:buffer';
import { closeSync, existsSync, openSync, readFileSync, readSync, realpathSync, type Stats, statSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import { type ByteText, invalidUtf8 } from '../../core/formats/manifest/index.ts';
import { ManifestError, UsageError } from '../../core/std/errors.ts';
import { pushAll } from '../../core/std/push-all.ts';
import { pathToRead } from '../shared/checkout.ts';
import type { Io } from '../shared/io.ts';

/** One stream of manifests. `path` is undefined for standard input. */
export interface Source extends ByteText {
  readonly name: string;
  readonly path: string | undefined;
}

const standardInput = '-';

/** The files of the arguments, including those in folders. `-` is kept. @throws UsageError if there are none */
export async function findFiles(paths: readonly string[], io: Io): Promise<readonly string[]> {
  const found: string[] = [];
  for (const path of paths) pushAll(found, path === standardInput ? [path] : await filesAt(path, io));
  if (found.length === 0)
    throw new UsageError(`there are no manifests in ${paths.join(', ')}`, {
      hint: 'files are read if they end in .yaml, .yml or .json and .fairwayignore does not exclude them',
    });
  const seen = new Set<string>();
  return found.filter((file) => {
    const key = file === standardInput ? file : realpathSync(resolve(io.cwd, file));
    return !seen.has(key) && seen.add(key);
  });
}

/**
 * Reads one file or standard input.
 * @param maxBytes the value of `--max-bytes`, if the command has this flag
 * @throws ManifestError for too many bytes and for text that is not UTF-8
 */
export async function readSource(name: string, io: Io, maxBytes?: number): Promise<Source> {
  const limitBytes = maxBytes ?? 2 ** 28;
  const [shown, path] = name === standardInput ? ['<stdin>', undefined] : [name, resolve(io.cwd, name)];
  const bytes = path === undefined ? await readStdin(io, limitBytes) : readPath(pathToRead(name, io), limitBytes);
  if (bytes !== undefined) return sourceOf(shown, path, bytes);
  const hint = maxBytes === undefined ? 'split it into several files' : 'split it, or allow more with --max-bytes';
  const message = `is larger than ${limitBytes} bytes`;
  throw new ManifestError([{ code: 'too-large', severity: 'error', file: shown, message, hint }]);
}

/** Undefined if it has more bytes than the limit. */
function readPath(path: string, limitBytes: number): Buffer | undefined {
  const stats = statSync(path);
  if (stats.size > limitBytes) return undefined;
  return stats.isFile() ? readFileSync(path) : readPipe(path, limitBytes);
}

/** Reads a pipe or a device, whose size is unknown. Undefined if it has more bytes than the limit. */
function readPipe(path: string, limitBytes: number): Buffer | undefined {
  const file = openSync(path, 'r');
  const chunks: Buffer[] = [];
  try {
    for (let size = 0; ;) {
      const chunk = Buffer.allocUnsafe(1 << 16);
      const read = readSync(file, chunk);
      if (read === 0) return Buffer.concat(chunks, size);
      size += read;
      if (size > limitBytes) return undefined;
      chunks.push(chunk.subarray(0, read));
    }
  } finally {
    closeSync(file);
  }
}

/** `resolve` removes `link/..`, but the system takes the parent of the link's target. Returns the real path if the results differ. */
function followLinks(path: string, cwd: string): string {
  const [written, resolved] = [isAbsolute(path) ? path : `${cwd}/${path}`, resolve(cwd, path)];
  if (!path.includes('/..') || !existsSync(written)) return path;
  const real = realpathSync.native(written);
  return existsSync(resolved) && realpathSync.native(resolved) === real ? path : real;
}

async function filesAt(written: string, io: Io): Promise<readonly string[]> {
  // An unset variable must not mean the current folder.
  if (written === '') throw new UsageError('a path is empty', { hint: 'write . for the current folder' });
  const path = followLinks(written, io.cwd);
  const isFolder = statOf(path, io.cwd).isDirectory();
  // This throws if a link leads out of the checkout, before the folder is listed.
  pathToRead(written, io, resolve(io.cwd, path));
  if (!isFolder) return [path];
  const { filesBelow } = await import('./walk.ts');
  return filesBelow(path, io);
}

function statOf(path: string, cwd: string): Stats {
  const stats = statSync(resolve(cwd, path), { throwIfNoEntry: false });
  if (stats === undefined) throw new UsageError(`${path}: no such file or folder`);
  return stats;
}

/** Appends chunks to one buffer, because joining a list of them at the end would need twice the memory. */
async function readStdin({ stdin }: Io, limitBytes: number): Promise<Buffer | undefined> {
  let buffer: Buffer = Buffer.allocUnsafeSlow(1 << 20);
  let size = 0;
  for await (const chunk of stdin) {
    const bytes = typeof chunk === 'string' ? Buffer.from(chunk) : (chunk as Uint8Array);
    if (size + bytes.length > limitBytes) return undefined;
    if (size + bytes.length > buffer.length) buffer = enlarge(buffer, size, size + bytes.length);
    buffer.set(bytes, size);
    size += bytes.length;
  }
  return buffer.subarray(0, size);
}

/** Doubling is cheap, because unused pages take no memory. */
function enlarge(buffer: Buffer, size: number, atLeast: number): Buffer {
  const larger = Buffer.allocUnsafeSlow(Math.max(2 * buffer.length, atLeast));
  larger.set(buffer.subarray(0, size));
  return larger;
}

/**
 * Passes the bytes as a plain Uint8Array, like edited documents, because V8 optimizes code for a single class of arrays better.
 * @throws ManifestError for bytes that are not UTF-8
 */
function sourceOf(name: string, path: string | undefined, buffer: Buffer): Source {
  const ascii = isAscii(buffer);
  const problem = ascii || isUtf8(buffer) ? undefined : invalidUtf8(buffer.toString('latin1'));
  if (problem !== undefined) throw new ManifestError([{ ...problem, file: name }]);
  let text: string | undefined;
  return {
    name,
    path,
    bytes: new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.length),
    ascii,
    get text() {
      return (text ??= buffer.toString('latin1'));
    },
    slice: (start, end) => (text === undefined ? buffer.toString('latin1', start, end) : text.slice(start, end)),
    indexOf: (search, from) => buffer.indexOf(search, from, 'latin1'),
  };
}
