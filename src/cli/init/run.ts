// Reads clusters, and writes the files that describe them.
import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { type Description, describeClusters } from '../../core/rollout/existing/index.ts';
import { type ClusterInventory, joinInventories, parseSnapshot } from '../../core/rollout/inventory/index.ts';
import { nextLock } from '../../core/rollout/plan/index.ts';
import { formatLock, lockBeside } from '../../core/rollout/spec/index.ts';
import { SpecError, UsageError } from '../../core/std/errors.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { type ClustersFlags, readClusters } from '../shared/clusters.ts';
import type { Io } from '../shared/io.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import { requireText } from '../shared/read-text.ts';
import { replaceFile } from '../shared/replace-file.ts';
import { loadRolloutFiles } from '../shared/rollout-files.ts';
import { readInventory } from '../snapshot/read-cluster.ts';

export interface InitFlags extends ClustersFlags {
  readonly snapshot?: string;
  readonly folder: string;
  readonly force?: boolean;
}

type Clusters = ReadonlyMap<string, ClusterInventory>;

export async function runInit(flags: InitFlags, io: Io): Promise<void> {
  if (flags.force !== true) refuseToOverwrite(['rollouts.yml', 'fairway.yml', 'rollouts.lock'], flags.folder, io);
  const clusters = flags.snapshot === undefined ? await readAll(flags, io) : await readSnapshot(flags.snapshot, io);
  if ([...clusters.values()].every(({ revisions }) => revisions.size === 0))
    throw new UsageError('there is no injector, so no namespace has a revision', {
      hint: 'install Istio first, or choose another cluster with --context',
    });
  const description = describeClusters(clusters);
  const paths = [...description.files.keys()];
  if (flags.force !== true) refuseToOverwrite(paths, flags.folder, io);
  for (const [path, text] of description.files) write(join(flags.folder, path), text, io);
  for (const path of paths) if (path !== 'fairway.yml') await writeLock(join(flags.folder, path), clusters, flags, io);
  report(description, io);
}

function refuseToOverwrite(paths: readonly string[], folder: string, io: Io): void {
  const existing = paths.map((path) => join(folder, path)).filter((path) => existsSync(resolve(io.cwd, path)));
  if (existing.length === 0) return;
  throw new UsageError(`${existing.join(', ')} exists already`, {
    hint: 'choose another folder with --folder, or overwrite it with --force',
  });
}

async function readAll(flags: InitFlags, io: Io): Promise<Clusters> {
  return await readClusters(flags, io, (cluster) => readInventory(cluster, { kinds: [] }));
}

async function readSnapshot(path: string, io: Io): Promise<Clusters> {
  const { name, text } = await requireText(path, io, '`fairway snapshot` writes such a file');
  const read = parseSnapshot(text, { file: name });
  if (read.kind === 'invalid') throw new SpecError(read.problems);
  const { clusters } = read.value;
  const all = clusters.size === 0 ? [['', read.value] as const] : [...clusters];
  return new Map(all.map(([cluster, { revisions = new Map(), ...rest }]) => [cluster, { ...rest, revisions }]));
}

function write(path: string, text: string, io: Io): void {
  mkdirSync(dirname(resolve(io.cwd, path)), { recursive: true });
  replaceFile(path, text, io);
  writeLine(io.stderr, `wrote ${path}`);
}

async function writeLock(rollouts: string, clusters: Clusters, { folder }: InitFlags, io: Io): Promise<void> {
  const to = await loadRolloutFiles({ rollouts, fleet: join(folder, 'fairway.yml'), lock: false }, io);
  const { lock } = nextLock({ to, inventory: joinInventories([...clusters.values()]) });
  write(lockBeside(rollouts), formatLock(lock), io);
}

function report({ counts, problems }: Description, io: Io): void {
  const revisions = Array.from(counts, ([revision, count]) => `${pluralize(count, 'namespace')} on ${revision}`);
  writeLine(io.stdout, revisions.length === 0 ? 'no namespace has sidecars' : revisions.join(', '));
  writeProblems(problems, io);
  writeLine(io.stderr, 'note: `fairway adopt` shows how the labels of namespaces can go');
}
