// The newest version of the list of artifacts, in the folder of the keys. Old metadata has valid signatures, so only a file
// outside the store shows that the newer files were deleted.
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import { writeLine } from '../../shared/print.ts';
import { replaceFile } from '../../shared/replace-file.ts';
import type { Store } from './store.ts';

const fileIn = (keys: string): string => join(keys, 'list-version');

/** 0 if there is none. Read it before the store, because another process can record a newer list at any time. @throws UsageError */
export function readListVersion(keys: string, io: Io): number {
  const path = resolve(io.cwd, fileIn(keys));
  const text = existsSync(path) ? readFileSync(path, 'utf8').trim() : '0';
  if (/^\d+$/.test(text)) return Number(text);
  throw new UsageError(`${fileIn(keys)} does not contain a number`, {
    hint: 'write the version of the newest list into it; after a merge conflict, that is the higher one',
  });
}

/** Also records a newer version. @throws UsageError if the store had a newer list before */
export function requireNewestList(
  store: Store,
  { version, known }: { readonly version: number; readonly known: number },
  keys: string,
  io: Io,
): void {
  if (version < known)
    throw new UsageError(`${store.name} has version ${version} of the list of artifacts, but it had version ${known}`, {
      hint: `restore the folder \`metadata\` from the newest backup; to accept the older list, delete ${fileIn(keys)}. Then run \`fairway artifact rotate online\``,
    });
  if (version !== known) recordList(version, keys, io);
}

export function recordList(version: number, keys: string, io: Io): void {
  try {
    replaceFile(fileIn(keys), `${version}\n`, io);
  } catch (error) {
    // A job may have its keys in a read-only folder, and must still renew the store.
    writeLine(io.stderr, `warning: ${(error as Error).message}; write ${version} into the original of that file`);
  }
}
