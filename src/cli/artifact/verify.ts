// `fairway artifact verify`: installs every artifact into a temporary folder, with the code that machines use.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { currentTargets, installArtifact, isAccessFailure } from '../../adapters/artifacts/index.ts';
import { artifactAt } from '../../core/vm/artifact/index.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { storeAt } from './repository/store-at.ts';

export interface VerifyFlags {
  readonly store: string;
  readonly root: string;
}

/** Sets exit code 1 if a machine would refuse something. */
export async function verifyStore(flags: VerifyFlags, io: Io): Promise<void> {
  const store = await storeAt(flags.store, io);
  const rootFile = resolve(io.cwd, flags.root);
  const folder = await mkdtemp(join(tmpdir(), 'fairway-verify-'));
  try {
    const targets = await currentTargets(store, { rootFile, folder: join(folder, 'metadata') });
    if (Object.keys(targets).length === 0)
      writeLine(io.stderr, `the signatures of ${store.name} are valid, but it has no artifacts`);
    for (const path of Object.keys(targets).toSorted()) {
      const { revision, platform } = artifactAt(path) ?? {};
      if (revision === undefined || platform === undefined) continue;
      const settings = { store, platform, rootFile, cacheFolder: folder };
      const result = await installArtifact(settings, { revision, folder: join(folder, revision, platform) }).then(
        () => 'ok',
        (error: unknown) => `FAILED: ${recordFinding(error, io)}`,
      );
      writeLine(io.stdout, `${path} ${result}`);
      await rm(join(folder, revision), { recursive: true, force: true });
    }
  } catch (error) {
    writeLine(io.stderr, `error: ${recordFinding(error, io)}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Sets exit code 1 and returns the message. @throws the error if the store could not be read */
function recordFinding(error: unknown, io: Io): string {
  if (isAccessFailure(error)) throw error;
  io.exitCode = 1;
  return (error as Error).message;
}
