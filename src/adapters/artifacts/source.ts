// Installs artifacts: finds them in signed metadata, downloads, verifies and unpacks them.
import { createReadStream, existsSync } from 'node:fs';
import { mkdir, readdir, rename, rm, statfs } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import type { TargetFile } from '@tufjs/models';
import { artifactPath, type Platform } from '../../core/vm/artifact/index.ts';
import type { ArtifactRequest, ArtifactResult, ArtifactSource } from '../../ports/artifacts.ts';
import { downloadFile, sizeOf } from './download.ts';
import { targetFile } from './layout.ts';
import { currentTargets } from './metadata.ts';
import { type Place, placeAt } from './place.ts';
import { RefusedArchive, removeLeftovers, unpack } from './unpack.ts';

export interface SourceSettings {
  /** An HTTP address, a folder, or another place. */
  readonly store: string | Place;
  readonly platform: Platform;
  /** The store's root metadata, from which all trust follows. */
  readonly rootFile: string;
  /** Keeps verified metadata and unfinished downloads. */
  readonly cacheFolder: string;
  /** How long the server may be silent; default: 30 s. */
  readonly idleMs?: number;
}

export function artifactSource(settings: SourceSettings): ArtifactSource {
  return {
    keep,
    install: async (request): Promise<ArtifactResult> => {
      const { folder } = request;
      try {
        if (!existsSync(folder)) await installArtifact(settings, request);
        return { kind: 'installed', folder };
      } catch (error) {
        if (existsSync(folder)) return { kind: 'installed', folder }; // by another process
        return { kind: 'failed', because: (error as Error).message, isFinal: error instanceof RefusedArchive };
      }
    },
  };
}

/** What cannot be removed now is removed next time. */
async function keep(folder: string, names: readonly string[]): Promise<void> {
  const all = await readdir(folder).catch(() => []);
  const others = all.filter((name) => !names.includes(name));
  await Promise.allSettled(others.map((name) => removeVersion(folder, name)));
}

/** Renames it first, because `install` would use a folder that a killed process has removed only in part. */
async function removeVersion(folder: string, name: string): Promise<void> {
  const hidden = join(folder, name.startsWith('.') ? name : `.removed-${name}`);
  await rename(join(folder, name), hidden);
  await rm(hidden, { recursive: true });
}

/** Like `install` of the source, but the folder must not exist, and a failure rejects. */
export async function installArtifact(
  settings: SourceSettings,
  { revision, folder, onDownloaded, signal }: ArtifactRequest,
): Promise<void> {
  const { store, cacheFolder, idleMs, platform } = settings;
  const place = typeof store === 'string' ? placeAt(store, { idleMs, signal }) : store;
  const target = await findTarget(place, settings, revision);
  const unpackedBytes = Number(target.custom['unpackedBytes']);
  const sha256 = target.hashes['sha256'] ?? '';
  const file = join(cacheFolder, `${sha256}${unfinished}`);
  await removeLeftovers(folder);
  await removeDownloads(cacheFolder, { except: file });
  await requireSpace(dirname(folder), unpackedBytes + target.length - (await sizeOf(file)));
  await downloadFile(place, targetFile(target.path, sha256), { file, length: target.length });
  onDownloaded?.();
  await verifyTarget(place, target, file);
  try {
    await unpack(file, folder, { revision, platform, unpackedBytes });
  } catch (error) {
    // After other failures, for example a full disk, the next attempt uses the same file.
    if (error instanceof RefusedArchive) await removeDownloads(cacheFolder);
    throw error;
  }
  await removeDownloads(cacheFolder);
}

async function findTarget(place: Place, settings: SourceSettings, revision: string): Promise<TargetFile> {
  const { rootFile, cacheFolder, platform } = settings;
  const targets = await currentTargets(place, { rootFile, folder: join(cacheFolder, 'metadata') });
  const target = targets[artifactPath({ revision, platform })];
  if (target === undefined) throw new Error(`${place.name} has no artifact of ${revision} for ${platform}`);
  return target;
}

/** Requires a tenth more than `ownBytes`, because the application may write to the same disk. */
async function requireSpace(folder: string, ownBytes: number): Promise<void> {
  const bytes = ownBytes + ownBytes / 10;
  await mkdir(folder, { recursive: true });
  const { bavail, bsize } = await statfs(folder);
  const megabytes = (count: number): number => Math.ceil(count / 1e6);
  if (bavail * bsize < bytes)
    throw new Error(`${folder} has ${megabytes(bavail * bsize)} MB free, but ${megabytes(bytes)} MB are needed`);
}

const unfinished = '.part';

async function verifyTarget(place: Place, target: TargetFile, file: string): Promise<void> {
  try {
    await target.verify(createReadStream(file));
  } catch (error) {
    await rm(file, { force: true });
    // The message is public, so it omits the actual hash. A hostile store could redirect the download to a secret, and guess it from that hash.
    throw new Error(`${place.name} sent a wrong ${target.path}: it does not have the signed hash`, { cause: error });
  }
}

async function removeDownloads(folder: string, { except = '' } = {}): Promise<void> {
  const files = (await readdir(folder)).map((name) => join(folder, name));
  for (const file of files) if (file.endsWith(unfinished) && file !== except) await rm(file);
}
