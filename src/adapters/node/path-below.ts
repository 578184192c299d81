// Checks that a path is inside a folder. A pull request or an artifact store can contain links that lead out of it.
import { isAbsolute, relative, sep } from 'node:path';

/** Like `pathBelow`, for two results of `realpath`. Also undefined if a name in the path is not UTF-8. */
export function realPathBelow(realFolder: string, realPath: string): string | undefined {
  const inner = pathBelow(realFolder, realPath);
  return inner !== undefined && hasInvalidUtf8(inner) ? undefined : inner;
}

/** Node decodes bytes that are not UTF-8 to U+FFFD. The result then names another file, which can be a link. */
export function hasInvalidUtf8(path: string): boolean {
  return path.includes('\uFFFD');
}

/** The path relative to the folder, without following links. Undefined if it is not in the folder. */
export function pathBelow(folder: string, path: string): string | undefined {
  const inner = relative(folder, path);
  return inner.split(sep)[0] === '..' || isAbsolute(inner) ? undefined : inner;
}
