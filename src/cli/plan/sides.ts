// The old and the new version that `fairway plan` compares, each with its fairway.yml and rollouts.lock.
import { existsSync } from 'node:fs';
import { dirname, join, normalize, resolve } from 'node:path';
import { type RolloutTexts, rolloutPaths } from '../../core/rollout/index.ts';
import { formatProblem, type Problem, SpecError } from '../../core/std/errors.ts';
import { siblingPath } from '../../core/std/sibling-path.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import type { ReadFile } from '../shared/read-rollouts.ts';
import { readText } from '../shared/read-text.ts';
import { findRolloutFiles, missingRollouts, type RolloutFiles, withSameFolder } from '../shared/rollout-files.ts';
import type { RolloutFlags } from '../shared/rollout-flags.ts';
import { haveSameRepository, type Place, parsePlace, placeBefore, readPlace, showPlace } from './place.ts';

export interface SideFlags extends RolloutFlags {
  readonly from?: string;
  readonly to: string;
}

/** `isPlainFile`: both versions are in the working tree. */
type OldFiles = RolloutFiles & { readonly isPlainFile?: boolean };

export interface Sides {
  /** Absent: there is no old version, so every namespace is new. */
  readonly from: OldFiles | undefined;
  /** There is an old version, but it is ignored. */
  readonly isOldInvalid?: boolean | undefined;
  readonly to: RolloutFiles;
  readonly toPlace: Place;
}

/** @throws UsageError if a file does not exist, SpecError with all problems of the new version */
export async function loadSides(flags: SideFlags, io: Io): Promise<Sides> {
  const named = await loadNamed(flags, io);
  const { from, to } = named;
  const { cluster } = flags;
  if (cluster === undefined || from === undefined) return named;
  const [before, after] = [fileOf(from.fleet, cluster), fileOf(to.fleet, cluster)];
  if (before === after) return named;
  // The cluster changes its file. If the flags name the old or the new file, one version has loaded the wrong one.
  if (isAt(from, after)) return { ...named, from: { ...from, ...(await from.loadClusterFile()) } };
  return isAt(to, before) ? { ...named, to: await to.loadClusterFile() } : named;
}

/** The rollouts file of a cluster, relative to fairway.yml. */
export function fileOf({ clusters }: RolloutFiles['fleet'], cluster: string): string {
  return clusters?.get(cluster)?.rollouts ?? 'rollouts.yml';
}

export function isAt({ paths }: RolloutFiles, name: string): boolean {
  return join(dirname(paths.fleet), name) === normalize(paths.rollouts);
}

interface Side extends RolloutFiles {
  /** Loads the file that the cluster uses in this version, instead of the named one. */
  readonly loadClusterFile: () => Promise<RolloutFiles>;
}

async function loadNamed(flags: SideFlags, io: Io) {
  const toPlace = await parsePlace(flags.to, './rollouts.yml', io);
  const to = await loadSide({ path: toPlace.path, placeOf: (path) => ({ ...toPlace, path }) }, flags, io);
  if (flags.from === 'none') return { from: undefined, to, toPlace };
  try {
    return { from: await loadOld(toPlace, to, flags, io), to, toPlace };
  } catch (error) {
    if (!(error instanceof SpecError)) throw error;
    return { from: undefined, isOldInvalid: reportIgnored(error.problems, flags, io), to, toPlace };
  }
}

interface Source {
  readonly path: string;
  /** Where a file of this side is. */
  readonly placeOf: (path: string) => Place;
  readonly hint?: string;
  readonly tolerated?: RolloutTexts['tolerated'];
}

/** The old version may use revisions that have been retired or removed since. */
const tolerated = ['revision-retired', 'revision-unknown'] as const;

async function loadSide(source: Source, flags: RolloutFlags, io: Io): Promise<Side> {
  const files = await loadFiles(source, flags, io);
  // The file of --lock belongs to the named file.
  const usual = { ...flags, lock: flags.lock !== false };
  const path = siblingPath(files.paths.fleet, 'rollouts.yml');
  return { ...files, loadClusterFile: () => loadFiles({ ...source, path }, usual, io) };
}

async function loadFiles(
  { path, placeOf, hint, ...source }: Source,
  given: RolloutFlags,
  io: Io,
): Promise<RolloutFiles> {
  const flags = withSameFolder({ ...given, rollouts: path }, io);
  const isNamed = (one: string) => one === flags.fleet || one === flags.lock;
  const read: ReadFile = (one) => (isNamed(one) ? readNamed(one, placeOf(path), io) : readPlace(placeOf(one), io));
  const found = await findRolloutFiles(flags, read, source.tolerated);
  if (found.kind === 'found') return found.value;
  throw missingRollouts(found, {
    shown: showPlace(placeOf(found.path)),
    hint: hint ?? 'name the new version with --to',
  });
}

/** --fleet and --lock name files of the working tree. A side in Git uses its own version of them, if it has one. */
async function readNamed(path: string, side: Place, io: Io): ReturnType<ReadFile> {
  const { revision } = side;
  if (revision === undefined || path === '-') return await readText(path, io);
  const place = { ...placeBefore({ path }, io), revision };
  const committed = haveSameRepository(place, side, io) ? await readPlace(place, io) : undefined;
  if (committed !== undefined) return committed;
  writeLine(io.stderr, `note: ${revision} has no ${path}, so that version uses the file of the working tree`);
  return await readText(path, io);
}

async function loadOld(toPlace: Place, to: RolloutFiles, flags: SideFlags, io: Io): Promise<OldFiles & Side> {
  const hint = 'name the old version with --from; `--from none` compares with nothing';
  if (flags.from === undefined) {
    const placeOf = (path: string) => placeBefore({ ...toPlace, path }, io);
    return await loadSide({ path: toPlace.path, placeOf, hint, tolerated }, flags, io);
  }
  const place = await parsePlace(flags.from, placeBefore(toPlace, io).path, io);
  const isPair = place.revision === undefined && toPlace.revision === undefined;
  const companions = isPair ? withCompanions(place.path, to, flags, io) : flags;
  // A file that is named explicitly is the old version of what --to means, also if a cluster has its own rollouts.yml.
  const isOld = (path: string) => isPair && place.path !== toPlace.path && path === to.paths.rollouts;
  const placeOf = (path: string) => (isOld(path) ? place : { ...place, path });
  return { ...(await loadSide({ path: place.path, placeOf, hint, tolerated }, companions, io)), isPlainFile: isPair };
}

/** An invalid old version is ignored, so that an edit that repairs it can be planned. Returns false if it only lacks the cluster. */
function reportIgnored(problems: readonly Problem[], { cluster }: SideFlags, io: Io): boolean {
  if (problems.some(({ code }) => code === 'cluster-unknown')) {
    writeLine(io.stderr, `note: the cluster ${cluster} is new in fairway.yml, so its namespaces are treated as new`);
    return false;
  }
  for (const problem of problems) io.stderr.write(`${formatProblem({ ...problem, severity: 'warning' })}\n`);
  io.stderr.write('note: the old version is invalid, so every namespace is treated as new\n');
  return true;
}

/** If the folder of the old file has no fairway.yml or lock, those of the new file are used. */
function withCompanions(path: string, to: RolloutFiles, flags: SideFlags, io: Io): SideFlags {
  const exists = (file = '') => file !== '' && existsSync(resolve(io.cwd, file));
  const paths = rolloutPaths({ ...flags, rollouts: path });
  const fleet = exists(paths.fleet) ? undefined : to.paths.fleet;
  if (exists(fleet) && flags.cluster === undefined)
    writeLine(io.stderr, `note: there is no ${paths.fleet}, so the old version uses ${fleet}`);
  const lock = exists(paths.lock) ? undefined : to.paths.lock;
  return { ...flags, ...(exists(fleet) ? { fleet } : {}), ...(exists(lock) ? { lock } : {}) } as SideFlags;
}
