// `fairway artifact init`: creates keys, root.json and a store without artifacts. An interrupted run can be repeated.
import { existsSync, realpathSync, renameSync } from 'node:fs';
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { Metadata, Root } from '@tufjs/models';
import { UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import { writeLine } from '../../shared/print.ts';
import { replaceFile } from '../../shared/replace-file.ts';
import { createKey, type KeyKind, readKeys, rolesOf, signFor } from './keys.ts';
import { recordList } from './list-version.ts';
import { newestFrom, pathOf, readText } from './metadata-files.ts';
import { readRootFile, type StoreFlags } from './read.ts';
import type { Store } from './store.ts';
import { storeAt } from './store-at.ts';
import { commonFields, contentOf, createMetadata, writeSnapshot, writeTargets } from './write.ts';

export interface InitFlags extends StoreFlags {
  readonly rootKeys: number;
  readonly threshold: number;
}

export async function initStore(flags: InitFlags, io: Io): Promise<void> {
  const store = await storeAt(flags.store, io);
  const folder = keyFolder(flags.keys, store, io);
  const [rootFile, unfinishedFile] = [join(folder, 'root.json'), join(folder, 'root.json.unfinished')];
  if (existsSync(rootFile)) throw new UsageError(`${flags.keys} already has the keys of a store`);
  const unfinished = existsSync(unfinishedFile) ? await readRootFile(unfinishedFile) : undefined;
  const stored = await readText(store, '1.root');
  const isForeign =
    stored === undefined
      ? (await readText(store, '1.targets')) !== undefined
      : stored !== (unfinished && contentOf(unfinished).text);
  if (isForeign) throw new UsageError(`${store.name} already is a store`);
  const root = unfinished ?? createRoot(folder, flags, io.nowMs());
  if (unfinished) writeLine(io.stderr, `continuing with the keys that an interrupted init has left in ${flags.keys}`);
  else replaceFile(unfinishedFile, contentOf(root).text, io);
  if (stored === undefined) await createMetadata(store, root);
  await requireConditionalWrites(store, root);
  const versions = { targets: await newestFrom(store, 0, 'targets'), snapshot: await newestFrom(store, 0, 'snapshot') };
  const onList = (version: number): void => recordList(version, flags.keys, io);
  const signing = { store, keys: readKeys(folder), root, onList, versions };
  await (versions.targets === 0 ? writeTargets(signing, {}, io.nowMs()) : writeSnapshot(signing, io.nowMs()));
  renameSync(unfinishedFile, rootFile);
  writeLine(io.stdout, relative(io.cwd, rootFile));
  writeLine(io.stderr, `machines need ${flags.keys}/root.json; keep each root key in another safe place`);
}

function keyFolder(keys: string, store: Store, { cwd }: Io): string {
  const folder = resolve(cwd, keys);
  if (!isAbsolute(store.name) || !join(realPath(folder), sep).startsWith(join(realPath(store.name), sep)))
    return folder;
  throw new UsageError(`${keys} is inside the store, where every machine could read the private keys`, {
    hint: 'choose another folder for --keys',
  });
}

/** Follows symbolic links in the part of the path that exists. */
function realPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));
}

/** Also creates the keys. */
function createRoot(folder: string, { rootKeys, threshold }: InitFlags, nowMs: number): Metadata<Root> {
  if (threshold > rootKeys) throw new UsageError(`--threshold ${threshold} needs at least as many --root-keys`);
  const root = new Root({ ...commonFields('root', 1, nowMs), consistentSnapshot: true });
  const counts: Readonly<Record<KeyKind, number>> = { root: rootKeys, targets: 1, online: 1 };
  for (const kind of ['root', 'targets', 'online'] as const)
    for (let number = 0; number < counts[kind]; number++) {
      const { key } = createKey(folder, kind);
      for (const role of rolesOf[kind]) root.addKey(key, role);
    }
  Object.assign(root.roles['root'] ?? {}, { threshold });
  const metadata = new Metadata(root);
  signFor(metadata, 'root', metadata, readKeys(folder));
  return metadata;
}

/** Creates the root a second time, which must fail. */
async function requireConditionalWrites(store: Store, root: Metadata<Root>): Promise<void> {
  if (!(await store.create(pathOf('1.root'), contentOf(root)))) return;
  throw new UsageError(`${store.name} ignores \`If-None-Match: *\`, so simultaneous commands would lose artifacts`, {
    hint: 'use a server that supports this header for PUT, or use a folder as the store and serve that folder',
  });
}
