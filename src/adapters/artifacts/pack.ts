// Packs a folder into an artifact. The bytes depend only on the files, the revision and the platform: names are sorted, and
// times and owners are left out.
import { createHash, type Hash } from 'node:crypto';
import { createReadStream, createWriteStream, type Stats } from 'node:fs';
import { lstat, mkdir, open, readdir, readlink, rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { Transform } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { constants, createZstdCompress } from 'node:zlib';
import { type Pack, pack } from 'tar-stream';
import { compareCodePoints } from '../../core/std/order.ts';
import { type ArchiveEntry, artifactFiles, type SourceFile } from '../../core/vm/artifact/index.ts';

export interface SourceEntry extends ArchiveEntry {
  readonly path: string;
  readonly size: number;
}

/** All files and links below a folder, sorted. Empty folders are left out, and so is the manifest of an unpacked artifact. */
export async function listFolder(folder: string): Promise<readonly SourceEntry[]> {
  const names = await namesBelow(folder, '');
  const entries = await Promise.all(names.toSorted(compareCodePoints).map((name) => entryOf(folder, name)));
  return entries.filter(({ name, type }) => type !== 'directory' && name !== artifactFiles.manifest);
}

/** The option `recursive` of readdir would follow links. */
async function namesBelow(folder: string, parent: string): Promise<readonly string[]> {
  const entries = await readdir(join(folder, parent), { withFileTypes: true });
  const names = entries.map(async (each) => {
    const name = join(parent, each.name);
    return each.isDirectory() ? [name, ...(await namesBelow(folder, name))] : [name];
  });
  return (await Promise.all(names)).flat();
}

async function entryOf(folder: string, name: string): Promise<SourceEntry> {
  const path = join(folder, name);
  const stats = await lstat(path);
  const linkname = stats.isSymbolicLink() ? (await readlink(path)).replace(/^\.\/(?=[^/])/, '') : null;
  return { name, path, type: typeOf(stats), mode: stats.mode & 0o7777, size: stats.size, linkname };
}

function typeOf(stats: Stats): string {
  if (stats.isFile()) return 'file';
  if (stats.isDirectory()) return 'directory';
  return stats.isSymbolicLink() ? 'symlink' : 'device, pipe or socket';
}

const startBytes = 65_536;

/** What the checks of core need to know of a file. */
export async function readStart({ path, mode }: SourceEntry): Promise<SourceFile> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(startBytes), 0, startBytes, 0);
    return { isExecutable: (mode & 0o100) !== 0, start: buffer.subarray(0, bytesRead) };
  } finally {
    await file.close();
  }
}

/** Writes the archive into `folder` under its SHA-256 and returns its path. */
export async function packArtifact(
  entries: readonly SourceEntry[],
  { manifest, folder }: { readonly manifest: string; readonly folder: string },
): Promise<string> {
  await mkdir(folder, { recursive: true });
  const temporary = join(folder, `.artifact-${process.pid}.tmp`);
  const hash = createHash('sha256');
  const archive = pack();
  try {
    const file = createWriteStream(temporary, { flush: true });
    const written = pipeline(chunksOf(archive), compressor(), hashingInto(hash), file);
    await Promise.all([addEntries(archive, entries, manifest), written]);
    const path = join(folder, `${hash.digest('hex')}.tar.zst`);
    await rename(temporary, path);
    return path;
  } catch (error) {
    await rm(temporary, { force: true });
    throw error;
  }
}

/** After a generator, `pipeline` ends the next stream only when that has drained. */
async function* chunksOf(source: AsyncIterable<unknown>): AsyncGenerator {
  yield* source;
}

/** It has no buffer, because Node appends an empty frame if the stream ends while a chunk waits. The bytes would then depend on timing. */
function compressor(): Transform {
  // Envoy: 30.0 MB in 7 s. Level 16 gives 28.7 MB in 44 s.
  const options = { params: { [constants.ZSTD_c_compressionLevel]: 9 }, writableHighWaterMark: 0 };
  return createZstdCompress(options);
}

function hashingInto(hash: Hash): Transform {
  return new Transform({
    transform(chunk: Uint8Array, _encoding, done) {
      hash.update(chunk);
      done(null, chunk);
    },
  });
}

const always = { mtime: new Date(0), uid: 0, gid: 0 };

async function addEntries(archive: Pack, entries: readonly SourceEntry[], manifest: string): Promise<void> {
  archive.entry({ ...always, name: artifactFiles.manifest, mode: 0o644 }, manifest);
  for (const { name, path, type, mode, size, linkname } of entries) {
    const header = { ...always, name, mode: (mode & 0o100) === 0 ? 0o644 : 0o755 };
    if (type === 'symlink') archive.entry({ ...header, type, linkname: linkname ?? '' });
    else await pipeline(createReadStream(path), archive.entry({ ...header, size }));
  }
  archive.finalize();
}
