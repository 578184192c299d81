// Reads signed metadata as The Update Framework prescribes. tuf-js verifies signatures, versions and expiry. The last verified
// metadata is kept in a folder, so that a server cannot go back to older metadata.
import { existsSync } from 'node:fs';
import { copyFile, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Metadata, MetadataKind, type TargetFile } from '@tufjs/models';
import { type Fetcher, Updater } from 'tuf-js';
import { DownloadHTTPError, DownloadLengthMismatchError } from 'tuf-js/dist/error.js';
import { isObject, parseObject } from '../../core/std/json.ts';
import { compareCodePoints } from '../../core/std/order.ts';
import { readUpTo } from '../node/read-up-to.ts';
import { metadataFolder } from './layout.ts';
import { isAccessFailure, type Place } from './place.ts';

export interface Trust {
  /** The root metadata that came with the machine. */
  readonly rootFile: string;
  /** Where the last verified metadata is. */
  readonly folder: string;
}

/**
 * The artifacts in the store's current metadata, by name. Rejects if the metadata is not valid, or if the store cannot be read
 * (`isAccessFailure`).
 */
export async function currentTargets(place: Place, trust: Trust): Promise<Readonly<Record<string, TargetFile>>> {
  await forgetOtherRoot(trust);
  // tuf-js writes files in place. A copy protects the originals from a process that is killed.
  const copy = join(trust.folder, '.new');
  await rm(copy, { recursive: true, force: true });
  await mkdir(copy, { recursive: true });
  try {
    await refresh(place, trust, copy);
    const verified = JSON.parse(await readFile(join(trust.folder, 'targets.json'), 'utf8'));
    return Metadata.fromJSON(MetadataKind.Targets, verified).signed.targets;
  } catch (error) {
    if (isAccessFailure(error)) throw error;
    const message = `the metadata in ${place.name} is not valid: ${(error as Error).message}${hintFor(String(error))}`;
    throw new Error(message, { cause: error });
  } finally {
    await rm(copy, { recursive: true, force: true });
  }
}

async function refresh(place: Place, trust: Trust, copy: string): Promise<void> {
  // tuf-js replaces the errors of some downloads by its own.
  let accessFailure: unknown;
  const fetcher = fetcherOf(place, (error) => {
    if (isAccessFailure(error)) accessFailure = error;
    throw error;
  });
  const updater = await updaterIn(copy, trust, fetcher);
  try {
    await updater.refresh();
  } catch (error) {
    throw accessFailure ?? error;
  } finally {
    for (const name of await readdir(copy)) await rename(join(copy, name), join(trust.folder, name));
  }
}

function hintFor(error: string): string {
  if (!error.includes(' is expired')) return '';
  const command = error.includes('root.json') ? 'rotate' : 'publish';
  return `; renew it with \`fairway artifact ${command}\`, or correct the clock of this machine`;
}

/** Deletes the kept metadata if an administrator has replaced the machine's root, so that the old keys are no longer trusted. */
async function forgetOtherRoot({ rootFile, folder }: Trust): Promise<void> {
  const kept = join(folder, 'first-root');
  const { signed } = parseObject(await readFile(rootFile, 'utf8')) ?? {};
  const root = JSON.stringify(signed ?? null, (_, value) => (isObject(value) ? sortedKeys(value) : value));
  const before = existsSync(kept) ? await readFile(kept, 'utf8') : undefined;
  if (signed === undefined || root === before) return;
  await mkdir(folder, { recursive: true });
  if (before !== undefined)
    for (const name of await readdir(folder)) if (name.endsWith('.json')) await rm(join(folder, name));
  await writeFile(`${kept}.new`, root);
  await rename(`${kept}.new`, kept);
}

const sortedKeys = (object: object): object =>
  Object.fromEntries(Object.entries(object).sort(([a], [b]) => compareCodePoints(a, b)));

async function updaterIn(copy: string, { rootFile, folder }: Trust, fetcher: Fetcher): Promise<Updater> {
  const open = (): Updater => new Updater({ metadataDir: copy, metadataBaseUrl: 'store:/', fetcher });
  for (const name of await readdir(folder))
    if (name.endsWith('.json')) await copyFile(join(folder, name), join(copy, name));
  try {
    return open();
  } catch {
    // There is no root yet, or it is damaged.
    await copyFile(rootFile, join(copy, 'root.json'));
    return open();
  }
}

function fetcherOf(place: Place, onError: (error: unknown) => never): Fetcher {
  return {
    downloadBytes: (url, maxBytes) => download(place, `${metadataFolder}/${basename(url)}`, maxBytes).catch(onError),
    downloadFile: () => Promise.reject(new Error('artifacts are downloaded by download.ts')),
  };
}

async function download(place: Place, name: string, maxBytes: number): Promise<Buffer> {
  const part = await place.get(name);
  // tuf-js recognizes a missing file only by this class.
  if (part === undefined) throw new DownloadHTTPError(`${place.name} does not have ${name}`, 404);
  const chunks = await readUpTo(part.bytes, maxBytes);
  if (chunks === undefined) throw new DownloadLengthMismatchError(`${name} has more than ${maxBytes} bytes`);
  const content = Buffer.concat(chunks);
  if (parseObject(content.toString()) === undefined) throw new Error(`${name} is not a JSON object`);
  return content;
}
