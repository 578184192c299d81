// Replaces files atomically: readers see the old bytes or the new ones. The new bytes are written and flushed to a temporary file beside the
// target, which is then renamed. Symbolic links, modes and owners are kept. If a run is killed, the next run removes its temporary files.
import {
  accessSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  fstatSync,
  fsyncSync,
  openSync,
  readdirSync,
  realpathSync,
  renameSync,
  rmSync,
  type Stats,
  statSync,
  writeSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../../core/std/errors.ts';
import type { Io } from './io.ts';
import { systemFailure } from './system-error.ts';

/** New bytes in a temporary file, before it is renamed. */
export interface Staged {
  readonly target: string;
  readonly temporary: string;
}

/** Writes a text to a file, which may be new. @throws UsageError, TransientError if the disk is full */
export function replaceFile(path: string, text: string, io: Io): void {
  try {
    const target = targetOf(resolve(io.cwd, path));
    removeLeftovers(dirname(target));
    const { temporary } = stage(target, [Buffer.from(text)]);
    try {
      renameSync(temporary, target);
    } catch (error) {
      rmSync(temporary, { force: true });
      throw error;
    }
  } catch (cause) {
    throw systemFailure(cause, `write ${path}`);
  }
}

/** Writes the blocks to a temporary file beside `path`, and removes it if that fails. @throws UsageError, TransientError */
export function stage(path: string, blocks: Iterable<Uint8Array>): Staged {
  const target = targetOf(path);
  const old = replaceable(path);
  const temporary = temporaryName(target);
  const file = openSync(temporary, 'wx');
  try {
    if (old !== undefined) copyAccess(file, old, target);
    for (const block of blocks) writeFully(file, block);
    fsyncSync(file);
  } catch (error) {
    rmSync(temporary, { force: true });
    throw systemFailure(error, `write ${target}`);
  } finally {
    closeSync(file);
  }
  return { target, temporary };
}

let longNames = 0;

/** A name beside the target that `removeLeftovers` recognizes. A long name is replaced by a number, because the limit is 255 bytes. */
export function temporaryName(target: string, purpose = ''): string {
  const name = Buffer.byteLength(basename(target)) > 200 ? `long-name-${++longNames}` : basename(target);
  return join(dirname(target), `.${name}${purpose}.fairway-${process.pid}.tmp`);
}

/** The status of the file at `path`; undefined if there is none. A rename would also replace a pipe, a device or a read-only file. */
function replaceable(path: string): Stats | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  if (!stats.isFile()) throw new UsageError(`cannot write ${path}: it is not a file`);
  accessSync(path, constants.W_OK);
  return stats;
}

function copyAccess(file: number, { uid, gid, mode }: Stats, target: string): void {
  const own = fstatSync(file);
  if (own.uid !== uid || own.gid !== gid) {
    try {
      fchownSync(file, uid, gid);
    } catch (cause) {
      // An owner who is not a member of the file's group cannot keep the group. Git replaces such files, too.
      if (own.uid !== uid) throw lostOwner(target, uid, cause);
    }
  }
  // After the owner, because a change of the owner clears some bits of the mode.
  fchmodSync(file, mode & 0o7777);
}

function lostOwner(target: string, uid: number, cause: unknown): UsageError {
  const hint = 'run this as its owner, or change the owner first';
  return new UsageError(`cannot write ${target}: it would lose its owner, user ${uid}`, { cause, hint });
}

/** Removes the temporary files of killed runs from a folder. Files of running processes and files with other names stay. */
export function removeLeftovers(folder: string): void {
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const pid = /^\..+\.fairway-([1-9]\d*)\.tmp$/.exec(entry.name)?.[1];
    if (pid !== undefined && entry.isFile() && isGone(Number(pid))) rmSync(join(folder, entry.name), { force: true });
  }
}

/** The target of a link, or the path itself. */
function targetOf(path: string): string {
  return statSync(path, { throwIfNoEntry: false }) === undefined ? path : realpathSync(path);
}

/** EPERM means that the process exists. A file with the id of this process is from an earlier process with the same id. */
function isGone(pid: number): boolean {
  if (pid === process.pid) return true;
  try {
    process.kill(pid, 0);
    return false;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'ESRCH';
  }
}

function writeFully(file: number, block: Uint8Array): void {
  for (let from = 0; from < block.length;) from += writeSync(file, block, from);
}
