// Copies files and programs with their shared libraries into the folder of an image.
import { copyFileSync, existsSync, mkdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { sh } from './shell.ts';

/** Copies a program to `target` below `root`, and its libraries to the same paths as on this machine. */
export function withLibraries(root: string, program: string, target = program): void {
  put(root, program, target);
  const words = linked(program).split(/\s+/);
  // Without the machine's ld.so.cache, the loader searches only the usual folders.
  for (const library of words.filter((word) => word.startsWith('/') && existsSync(word)))
    put(root, library, /^(?:\/usr)?\/lib/.test(library) ? library : `/usr/lib/${basename(library)}`);
}

/** Copies a file or the target of a link. Does not overwrite existing files. */
export function put(root: string, file: string, target: string): void {
  const copy = join(root, target);
  if (existsSync(copy)) return;
  mkdirSync(dirname(copy), { recursive: true });
  copyFileSync(realpathSync(file), copy);
}

/** The output of ldd; empty for a statically linked program, for which ldd fails. */
function linked(program: string): string {
  try {
    return sh('ldd', [program]);
  } catch {
    return '';
  }
}
