// `fairway artifact init`: creates keys, root.json and a store without artifacts.
import { existsSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { Metadata, Root } from '@tufjs/models';
import { UsageError } from '../../../core/std/errors.ts';
import type { Io } from '../../shared/io.ts';
import { writeLine } from '../../shared/print.ts';
import { replaceFile } from '../../shared/replace-file.ts';
import { createKey, type KeyKind, readKeys, rolesOf, signFor } from './keys.ts';
import { recordList } from './list-version.ts';
import type { StoreFlags } from './read.ts';
import { storeAt } from './store-at.ts';
import { commonFields, contentOf, fileOf, writeTargets } from './write.ts';

export interface InitFlags extends StoreFlags {
  readonly rootKeys: number;
  readonly threshold: number;
}

export async function initStore(flags: InitFlags, io: Io): Promise<void> {
  const store = await storeAt(flags.store, io);
  const folder = resolve(io.cwd, flags.keys);
  const rootFile = join(folder, 'root.json');
  if (existsSync(rootFile)) throw new UsageError(`${flags.keys} already has the keys of a store`);
  if ((await store.get('metadata/1.root.json')) !== undefined) throw new UsageError(`${store.name} already is a store`);
  const nowMs = io.nowMs();
  const root = createRoot(folder, flags, nowMs);
  const keys = readKeys(folder);
  signFor(root, 'root', root, keys);
  await store.create(...fileOf(root));
  const onList = (version: number): void => recordList(version, flags.keys, io);
  await writeTargets({ store, keys, root, onList, versions: { targets: 0, snapshot: 0 } }, {}, nowMs);
  replaceFile(rootFile, contentOf(root).text, io);
  writeLine(io.stdout, relative(io.cwd, rootFile));
  writeLine(io.stderr, `machines need ${flags.keys}/root.json; keep each root key in another safe place`);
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
  return new Metadata(root);
}
