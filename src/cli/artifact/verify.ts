// `fairway artifact verify`: installs every artifact into a temporary folder, with the code that machines use.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Metadata, MetadataKind, type Root } from '@tufjs/models';
import {
  currentTargets,
  installArtifact,
  isAccessFailure,
  type SourceSettings,
} from '../../adapters/artifacts/index.ts';
import { artifactAt } from '../../core/vm/artifact/index.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { pathOf, readText } from './repository/metadata-files.ts';
import { isSignedFor, readRootFile } from './repository/read.ts';
import type { Store } from './repository/store.ts';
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
    await requireAllRoots(store, rootFile);
    if (Object.keys(targets).length === 0)
      writeLine(io.stderr, `the signatures of ${store.name} are valid, but it has no artifacts`);
    for (const path of Object.keys(targets).toSorted())
      await verifyArtifact(path, { store, rootFile, cacheFolder: folder }, io);
  } catch (error) {
    writeLine(io.stderr, `error: ${recordFinding(error, io)}`);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function verifyArtifact(path: string, settings: Omit<SourceSettings, 'platform'>, io: Io): Promise<void> {
  const { revision, platform } = artifactAt(path) ?? {};
  if (revision === undefined || platform === undefined) return;
  const folder = join(settings.cacheFolder, revision);
  const result = await installArtifact({ ...settings, platform }, { revision, folder: join(folder, platform) }).then(
    () => 'ok',
    (error: unknown) => `FAILED: ${recordFinding(error, io)}`,
  );
  writeLine(io.stdout, `${path} ${result}`);
  await rm(folder, { recursive: true, force: true });
}

/** A machine follows each change of keys since the root.json of its image, which can be older than the given one. */
async function requireAllRoots(store: Store, rootFile: string): Promise<void> {
  const { signed } = await readRootFile(rootFile);
  let before = await rootIn(store, 1);
  for (let version = 2; version <= signed.version; version++) {
    const root = await rootIn(store, version);
    if (root === undefined || (before !== undefined && !isSignedFor(before, root)))
      throw new Error(
        `${store.name} has no valid ${pathOf(`${version}.root`)}, so machines with an older root.json reject the store; restore it from a backup`,
      );
    before = root;
  }
}

/** Undefined if the file is missing, damaged, or a copy of another version. */
async function rootIn(store: Store, version: number): Promise<Metadata<Root> | undefined> {
  const text = await readText(store, `${version}.root`);
  try {
    const root = Metadata.fromJSON(MetadataKind.Root, JSON.parse(text ?? ''));
    return root.signed.version === version ? root : undefined;
  } catch {
    return undefined;
  }
}

/** Sets exit code 1 and returns the message. @throws the error if the store could not be read */
function recordFinding(error: unknown, io: Io): string {
  if (isAccessFailure(error)) throw error;
  io.exitCode = 1;
  return (error as Error).message;
}
