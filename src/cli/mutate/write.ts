// Writes changed files atomically: first it stages every new file (see replace-file.ts), then it renames them. If a rename fails, a file was
// changed meanwhile, or the run is interrupted, it restores the files that were already renamed. A second link keeps each old file until the end,
// so that this needs no space. It first removes temporary files of killed runs from these folders.

import {
  closeSync,
  fsyncSync,
  linkSync,
  openSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { Piece } from '../../core/formats/manifest/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Output } from '../shared/output.ts';
import { removeLeftovers, type Staged, stage, temporaryName } from '../shared/replace-file.ts';
import type { CheckSignal } from './interruption.ts';

/** A file with its new content (`pieces`) and its content when it was read (`before`). */
export interface Rewrite {
  readonly path: string;
  readonly before: Uint8Array;
  readonly pieces: readonly Piece[];
}

interface StagedRewrite extends Staged {
  readonly rewrite: Rewrite;
  /** A second link to the old file; undefined if the file system has no links. */
  readonly old: string | undefined;
  /** Of the new file. */
  readonly version: string;
}

/** Removes what killed runs have left beside these files. */
export function cleanFolders(paths: readonly string[]): void {
  for (const folder of new Set(paths.map((path) => dirname(realpathSync(path))))) removeLeftovers(folder);
}

/** @throws the error of the file system or of `checkSignal`, which is called after each file. Then all files have their old content. */
export async function writeAll(rewrites: readonly Rewrite[], checkSignal: CheckSignal): Promise<void> {
  const staged: StagedRewrite[] = [];
  const renamed: StagedRewrite[] = [];
  try {
    for (const rewrite of rewrites) {
      const file = stage(rewrite.path, blocksOf(rewrite.pieces));
      staged.push({ rewrite, ...file, old: secondLink(file.target), version: versionOf(file.temporary) });
      await checkSignal();
    }
    for (const file of staged) {
      checkUnchanged(file);
      renameSync(file.temporary, file.target);
      renamed.push(file);
      await checkSignal();
    }
    for (const folder of new Set(staged.map(({ target }) => dirname(target)))) flushFolder(folder);
  } catch (error) {
    for (const { temporary } of staged) rmSync(temporary, { force: true });
    restore(renamed, error);
    throw error;
  } finally {
    for (const { old } of staged) if (old !== undefined) rmSync(old, { force: true });
  }
}

/** A file that another program has written since keeps that content. @throws TransientError with the files that stay changed */
function restore(renamed: readonly StagedRewrite[], cause: unknown): void {
  const changed: string[] = [];
  for (const { rewrite, target, old, version } of renamed) {
    try {
      if (versionOf(target) === version) renameSync(old ?? stage(target, blocksOf([rewrite.before])).temporary, target);
    } catch {
      changed.push(target);
    }
  }
  if (changed.length === 0) return;
  const message = `not all files could be written, and these could not be restored: ${listNames(changed)}`;
  throw new TransientError(message, {
    cause,
    hint: 'they have their new content; check the disk, and run the command again',
  });
}

/** A rename does not change it. */
function versionOf(path: string): string {
  const { size, mtimeNs } = statSync(path, { bigint: true, throwIfNoEntry: false }) ?? {};
  return `${size} ${mtimeNs}`;
}

function secondLink(target: string): string | undefined {
  const old = temporaryName(target, '.old');
  try {
    linkSync(target, old);
    return old;
  } catch {
    return undefined;
  }
}

/** @throws UsageError if the file no longer has the content that was read */
function checkUnchanged({ rewrite, target }: StagedRewrite): void {
  if (Buffer.compare(readFileSync(target), rewrite.before) === 0) return;
  throw new UsageError(`${target} was changed while fairway was running`, { hint: 'run the command again' });
}

/** Joins the pieces into blocks. All blocks share one buffer, so write each block before you request the next one. */
function* blocksOf(pieces: readonly Piece[]): Generator<Buffer> {
  const size = 1 << 20;
  const block = Buffer.allocUnsafe(size);
  let filled = 0;
  for (const piece of pieces) {
    for (let from = 0; from < piece.length;) {
      const to = Math.min(piece.length, from + size - filled);
      if (typeof piece === 'string') block.write(piece.slice(from, to), filled, 'latin1');
      else block.set(piece.subarray(from, to), filled);
      filled += to - from;
      from = to;
      if (filled === size) {
        yield block;
        filled = 0;
      }
    }
  }
  if (filled > 0) yield block.subarray(0, filled);
}

/** Writes the pieces to standard output, one block at a time. The owner of the stream handles a closed pipe. */
export async function print(pieces: readonly Piece[], output: Output): Promise<void> {
  for (const block of blocksOf(pieces)) await new Promise<void>((done) => output.write(block, done));
}

function flushFolder(folder: string): void {
  // Windows fails with EPERM for a handle that is open only for reading.
  if (process.platform === 'win32') return;
  const handle = openSync(folder, 'r');
  try {
    fsyncSync(handle);
  } catch (error) {
    // Some file systems, such as shared folders of virtual machines, cannot flush a folder.
    if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;
  } finally {
    closeSync(handle);
  }
}
