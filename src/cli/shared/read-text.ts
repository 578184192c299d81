// Reads text files that a flag or an argument names; `-` is standard input.
import { createReadStream } from 'node:fs';
import { lstat, readFile, readlink, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import { readUpTo } from '../../adapters/node/read-up-to.ts';
import type { TextFile } from '../../core/rollout/index.ts';
import { SpecError, UsageError } from '../../core/std/errors.ts';
import { pathToRead } from './checkout.ts';
import type { Io } from './io.ts';
import { systemFailure } from './system-error.ts';

/** Reads a file below the working folder; returns undefined if it does not exist. @throws SpecError if it is not UTF-8 */
export async function readText(path: string, io: Io): Promise<TextFile | undefined> {
  const bytes = path === '-' ? await readStdin(io) : await readBytes(path, io);
  const name = path === '-' ? 'stdin' : path;
  return bytes && { name, text: await decode(bytes, name) };
}

/** Like `readText`, for a file that must exist. @throws UsageError with the hint if it does not */
export async function requireText(path: string, io: Io, hint?: string): Promise<TextFile> {
  const file = await readText(path, io);
  if (file === undefined) throw new UsageError(`there is no ${path}`, hint === undefined ? {} : { hint });
  return file;
}

async function decode(bytes: Uint8Array, file: string): Promise<string> {
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch (cause) {
    const { invalidUtf8 } = await import('../../core/formats/manifest/index.ts');
    const problem = invalidUtf8(Buffer.from(bytes).toString('latin1'));
    if (problem === undefined) throw cause;
    throw new SpecError([{ hint: 'save it as UTF-8', ...problem, file }]);
  }
}

/** A pipe gives its content only once, but a command may need it for each cluster. */
const pipes = new WeakMap<Io, Map<string, Uint8Array>>();

async function readBytes(path: string, io: Io): Promise<Uint8Array | undefined> {
  try {
    const file = pathToRead(path, io);
    const found = await stat(file);
    if (found.isFile() || found.isDirectory()) return await readFile(file);
    await refuseLinkedDevice(file, path);
    const known = pipes.get(io) ?? new Map<string, Uint8Array>();
    const bytes = known.get(file) ?? (await readAll(createReadStream(file), path));
    pipes.set(io, known.set(file, bytes));
    return bytes;
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ENOTDIR') return await refuseLink(path, io);
    if (code === 'EISDIR') throw new UsageError(`cannot read ${path}: it is a folder`, { cause, hint: 'name a file' });
    throw systemFailure(cause, `read ${path}`);
  }
}

/** A pull request can add a link to a device that never answers. The links of the system, such as /dev/stdin, are allowed. */
async function refuseLinkedDevice(file: string, shown: string): Promise<void> {
  if (/^\/(?:dev|proc)\//.test(file) || !(await lstat(file)).isSymbolicLink()) return;
  throw new UsageError(`cannot read ${shown}: it is a link to a device or a pipe`, { hint: 'remove the link' });
}

/** A broken link is an error even if the file is optional. It may lead into a submodule that was not checked out. */
async function refuseLink(path: string, io: Io): Promise<undefined> {
  const target = await readlink(resolve(io.cwd, path)).catch(() => undefined);
  if (target === undefined) return undefined;
  throw new UsageError(`cannot read ${path}: it is a link to a file that does not exist`, {
    hint: 'restore that file, or remove the link',
  });
}

const readOnce = new WeakSet<Io>();

async function readStdin(io: Io): Promise<Uint8Array> {
  if (readOnce.has(io))
    throw new UsageError('standard input can be read only once', { hint: 'name a file instead of one of the dashes' });
  readOnce.add(io);
  return readAll(io.stdin, 'standard input');
}

/** Devices and pipes may have no end. */
const limitBytes = 2 ** 28;

async function readAll(stream: AsyncIterable<unknown>, name: string): Promise<Uint8Array> {
  const chunks = await readUpTo(stream as AsyncIterable<Uint8Array>, limitBytes);
  if (chunks === undefined) throw new UsageError(`${name} has more than ${limitBytes} bytes`);
  return Buffer.concat(chunks);
}
