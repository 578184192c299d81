// Chooses a safe folder to run Git in. Git treats any folder with HEAD, config, objects and refs as a repository, and runs the commands in that
// config. A pull request can add such files to any folder, but it cannot add `.git`.
import { existsSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * The first setting is for folders that are in no working tree, such as those of an archive; Git before 2.38 ignores it.
 * The second keeps the output of a signature check out of the formats that Fairway parses.
 */
export const safeFlags: readonly string[] = ['-c', 'safe.bareRepository=explicit', '-c', 'log.showSignature=false'];

/** The top of the working tree that contains an existing folder, without links; the folder itself if there is none. */
export function gitTop(folder: string): string {
  const real = realpathSync(folder);
  for (let at = real; ; at = dirname(at)) {
    if (existsSync(join(at, '.git'))) return at;
    if (dirname(at) === at) return real;
  }
}
