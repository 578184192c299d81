// Unpacks an artifact into a new folder. If an entry is refused or the disk is full, nothing is left.
import { createReadStream, createWriteStream } from 'node:fs';
import { chmod, mkdir, readFile, rename, rm, symlink } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Transform, type TransformCallback } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdDecompress } from 'node:zlib';
import { extract, type Header } from 'tar-stream';
import {
  type ArtifactIdentity,
  artifactFiles,
  entryCheck,
  parseArtifactManifest,
} from '../../core/vm/artifact/index.ts';

/** The archive breaks a rule, so it can never be unpacked. */
export class RefusedArchive extends Error {}

/** What the signed metadata say. */
export interface Announced extends ArtifactIdentity {
  readonly unpackedBytes: number;
}

/**
 * Unpacks into `folder`, which must not exist. Its content is complete and flushed to the disk when it appears.
 * @throws RefusedArchive; errors of the file system, for example for a full disk
 */
export async function unpack(archive: string, folder: string, announced: Announced): Promise<void> {
  const temporary = temporaryOf(folder);
  await removeLeftovers(folder);
  await mkdir(temporary, { recursive: true });
  try {
    await readArchive(archive, announced.unpackedBytes, (entry, content) => writeEntry(temporary, entry, content));
    const manifest = parseArtifactManifest(await readFile(join(temporary, artifactFiles.manifest), 'utf8'));
    if (manifest === undefined) throw new RefusedArchive(`${artifactFiles.manifest} is invalid`);
    if (manifest.revision !== announced.revision || manifest.platform !== announced.platform)
      throw new RefusedArchive(`it is for ${manifest.revision} on ${manifest.platform}`);
    await chmod(temporary, 0o755);
    await rename(temporary, folder);
  } catch (error) {
    await removeLeftovers(folder);
    throw error;
  }
}

const temporaryOf = (folder: string): string => `${folder}.new`;

/** Removes what an unfinished call of `unpack` has written, also that of a killed process. */
export async function removeLeftovers(folder: string): Promise<void> {
  await rm(temporaryOf(folder), { recursive: true, force: true });
}

type Content = AsyncIterable<Uint8Array>;

/** Calls `read` for each entry that the rules of core accept, and returns the size of the unpacked archive. @throws as `unpack` */
export async function readArchive(
  archive: string,
  maxBytes: number,
  read: (entry: Header, content: Content) => Promise<void>,
): Promise<number> {
  const check = entryCheck();
  const entries = extract().on('entry', (entry, content, next) => {
    const because = check(entry);
    if (because !== undefined) return next(new RefusedArchive(because));
    read(entry, content as Content).then(() => next(), next);
  });
  try {
    const limit = new ByteLimit(maxBytes);
    await pipeline(createReadStream(archive), createZstdDecompress(), limit, entries);
    return limit.bytes;
  } catch (error) {
    if (error instanceof RefusedArchive || 'syscall' in (error as Error)) throw error;
    throw new RefusedArchive(`the archive is damaged: ${(error as Error).message}`, { cause: error });
  }
}

class ByteLimit extends Transform {
  bytes = 0;
  readonly #maxBytes: number;

  constructor(maxBytes: number) {
    super();
    this.#maxBytes = maxBytes;
  }

  override _transform(chunk: Uint8Array, _encoding: string, done: TransformCallback): void {
    this.bytes += chunk.length;
    const isMore = this.bytes > this.#maxBytes;
    done(isMore ? new RefusedArchive(`it has more than the announced ${this.#maxBytes} bytes`) : null, chunk);
  }
}

async function writeEntry(folder: string, { name, type, mode, linkname }: Header, content: Content): Promise<void> {
  const path = join(folder, name);
  await mkdir(type === 'directory' ? path : dirname(path), { recursive: true, mode: 0o755 });
  if (type === 'symlink') await symlink(linkname, path);
  if (type === 'file') {
    // `flush` calls fsync, so that a power failure after the rename leaves no empty files.
    await pipeline(content, createWriteStream(path, { flags: 'wx', flush: true }));
    await chmod(path, (mode & 0o100) === 0 ? 0o644 : 0o755);
    return;
  }
  for await (const _ of content); // An entry ends when its content has been read.
}
