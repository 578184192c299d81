// Reads the texts of the files that belong together, from any place: the working tree, a Git revision, a bundle. Which files these are is decided
// by src/core/rollout/load.ts.
import type { Parsed } from '../../core/formats/spec-file/index.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import {
  type BundleFiles,
  fleetPathsAbove,
  ignoredFleet,
  ignoredOuterFleet,
  loadFleet,
  otherEnding,
  type RolloutChoice,
  type RolloutPaths,
  rolloutPaths,
  type TextFile,
} from '../../core/rollout/index.ts';
import { type Problem, SpecError, UsageError } from '../../core/std/errors.ts';

/** Reads a file from the working tree, a Git revision or a folder; returns undefined if it does not exist. */
export type ReadFile = (path: string) => Promise<TextFile | undefined>;

export async function readFiles(choice: RolloutChoice, read: ReadFile) {
  const fleet = await readFleet(choice, read);
  const paths = rolloutPaths(choice, fleet);
  const rollouts = await read(paths.rollouts);
  // The reason may be a problem in fairway.yml, or a cluster that it does not list.
  if (rollouts === undefined) required(loadFleet(fleet, choice.cluster));
  return { paths, fleet, rollouts, lock: paths.lock === undefined ? undefined : await read(paths.lock) };
}

/** The texts for all clusters of a fleet by their names, and a fairway.yaml that should be called fairway.yml. */
export async function readFleetFiles(read: ReadFile): Promise<BundleFiles> {
  const found = new Map<string, TextFile | undefined>();
  const readOnce: ReadFile = async (name) => {
    if (!found.has(name)) found.set(name, await read(name));
    return found.get(name);
  };
  const { paths, fleet } = await readFiles({}, readOnce);
  if (fleet === undefined) await similarFile(paths.fleet, readOnce);
  const clusters = fleet?.kind === 'valid' ? (fleet.value.clusters?.keys() ?? []) : [];
  for (const cluster of clusters) await readFiles({ cluster }, readOnce);
  return Object.fromEntries([...found].flatMap(([name, file]) => (file === undefined ? [] : [[name, file.text]])));
}

/** The path of the file with the other ending of YAML files, if it exists. */
export async function similarFile(path: string, read: ReadFile): Promise<string | undefined> {
  const other = otherEnding(path);
  return other !== undefined && (await read(other)) !== undefined ? other : undefined;
}

/** Returns a warning if the missing fairway.yml exists as fairway.yaml, or in a parent folder. */
export async function ignoredFleets({ fleet, rollouts }: RolloutPaths, read: ReadFile): Promise<readonly Problem[]> {
  const similar = await similarFile(fleet, read);
  if (similar !== undefined) return [ignoredFleet(similar)];
  for (const path of fleetPathsAbove(rollouts))
    if ((await read(path).catch(() => undefined)) !== undefined) return [ignoredOuterFleet(path, rollouts)];
  return [];
}

export async function readFleet(choice: RolloutChoice, read: ReadFile): Promise<Parsed<Fleet> | undefined> {
  const file = await read(rolloutPaths(choice).fleet);
  if (file === undefined && choice.fleet !== undefined)
    throw new UsageError(`there is no ${choice.fleet}`, { hint: 'name the file with --fleet' });
  if (file === undefined) return undefined;
  const { parseFleet } = await import('../../core/rollout/fleet-file/index.ts');
  return parseFleet(file.text, { file: file.name });
}

/** @throws SpecError if the file is invalid */
export function required<T>(read: Parsed<T>): Parsed<T> & { readonly kind: 'valid' } {
  if (read.kind === 'invalid') throw new SpecError(read.problems);
  return read;
}
