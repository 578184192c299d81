// The one place that decides which files belong to a rollouts.yml and what they mean together. The command line, the admission server and the
// comparison of Git revisions all use it. It reads no files: callers read the paths that `rolloutPaths` names.
import type { Parsed } from '../formats/spec-file/index.ts';
import { closest } from '../std/closest.ts';
import type { Problem } from '../std/errors.ts';
import { siblingPath } from '../std/sibling-path.ts';
import { defaultFleet, type Fleet } from './fleet/index.ts';
import { type Lock, lockBeside, parseLock, parseRollouts, type Rollouts } from './spec/index.ts';

/** Which files to use. By default rollouts.yml, and fairway.yml and rollouts.lock beside it where they exist. */
export interface RolloutChoice {
  readonly rollouts?: string | undefined;
  readonly fleet?: string | undefined;
  /** A path; `false` ignores the lock. */
  readonly lock?: string | boolean | undefined;
  /** A cluster of fairway.yml, which may have its own rollouts.yml beside fairway.yml. */
  readonly cluster?: string | undefined;
}

export interface RolloutPaths {
  readonly rollouts: string;
  readonly fleet: string;
  /** Absent: the lock is ignored. */
  readonly lock: string | undefined;
}

/** The paths of the files. `fleet` does not depend on the second argument: read fairway.yml from there first, then call this again with its content. */
export function rolloutPaths(choice: RolloutChoice, fleet?: Parsed<Fleet>): RolloutPaths {
  const { rollouts = 'rollouts.yml', fleet: fleetPath = siblingPath(rollouts, 'fairway.yml'), lock, cluster } = choice;
  const clusters = fleet?.kind === 'valid' ? fleet.value.clusters : undefined;
  // The shared file is in the current folder, or beside fairway.yml. Another file that the user names is meant as it is.
  const usual = ['rollouts.yml', 'rollouts.yaml'].flatMap((name) => [name, `./${name}`, siblingPath(fleetPath, name)]);
  const isUsual = usual.includes(rollouts);
  const clusterRollouts = cluster === undefined || !isUsual ? undefined : clusters?.get(cluster)?.rollouts;
  const used = clusterRollouts === undefined ? rollouts : siblingPath(fleetPath, clusterRollouts);
  if (lock === false) return { rollouts: used, fleet: fleetPath, lock: undefined };
  return { rollouts: used, fleet: fleetPath, lock: typeof lock === 'string' ? lock : lockBeside(used) };
}

/** A file's text, and its name in messages. */
export interface TextFile {
  readonly name: string;
  readonly text: string;
}

export interface RolloutTexts {
  readonly rollouts: TextFile;
  /** Already parsed, because its reader is loaded only when there is a fairway.yml. */
  readonly fleet?: Parsed<Fleet> | undefined;
  readonly lock?: TextFile | undefined;
  readonly cluster?: string | undefined;
  /**
   * Codes of problems of revisions that are only warnings, for files that are in use already: an old version, and the rules of an admission server,
   * which must also start after a revision has been retired.
   */
  readonly tolerated?: readonly ('revision-retired' | 'revision-unknown')[] | undefined;
}

/** Everything that decides which revision a namespace gets. */
export interface RolloutRules {
  readonly rollouts: Rollouts;
  /** The settings for the chosen cluster; the defaults without a fairway.yml. */
  readonly fleet: Fleet;
  readonly lock: Lock | undefined;
}

/** Parses the files together and reports the problems of all of them at once. */
export function loadRollouts(texts: RolloutTexts): Parsed<RolloutRules> {
  const fleet = loadFleet(texts.fleet, texts.cluster);
  const { name: file, text } = texts.rollouts;
  const { tolerated } = texts;
  const rollouts = parseRollouts(text, { file, tolerated, fleet: fleet.kind === 'valid' ? fleet.value : defaultFleet });
  const lock = texts.lock === undefined ? undefined : parseLock(texts.lock.text, { file: texts.lock.name });
  const problems = [...fleet.problems, ...rollouts.problems, ...(lock?.problems ?? [])];
  if (fleet.kind === 'invalid')
    // The name of the default bucket is known only if fairway.yml is valid.
    return { kind: 'invalid', problems: problems.filter(({ code }) => code !== 'no-default-bucket') };
  if (rollouts.kind === 'invalid' || lock?.kind === 'invalid') return { kind: 'invalid', problems };
  const value = { rollouts: rollouts.value, fleet: fleet.value, lock: lock?.value };
  return { kind: 'valid', value, problems: [...unknownBuckets(value), ...problems] };
}

/** With several rollouts.yml, another one may have the bucket. */
function unknownBuckets(rules: RolloutRules): readonly Problem[] {
  const hasOthers = [...(rules.fleet.clusters?.values() ?? [])].some(({ rollouts }) => rollouts !== undefined);
  return hasOthers ? [] : unusedBuckets([rules]);
}

/** Settings without effect: fairway.yml names a bucket that none of the rollouts.yml of the fleet has. */
export function unusedBuckets(all: readonly RolloutRules[]): readonly Problem[] {
  const buckets = all.flatMap(({ rollouts }) => [rollouts.defaultBucket, ...rollouts.buckets]);
  const known = new Set(buckets.map(({ name }) => name));
  return (all[0]?.fleet.bucketReferences ?? [])
    .filter(({ bucket }) => !known.has(bucket))
    .map(({ bucket, ...place }) => {
      const near = closest(bucket, known);
      const message = `rollouts.yml has no bucket ${JSON.stringify(bucket)}, so this setting has no effect`;
      const hint = near === undefined ? 'write a key of rollouts.yml exactly as it is there' : `did you mean ${near}?`;
      return { code: 'bucket-unknown', severity: 'warning', message, hint, ...place };
    });
}

/** The same path with the other ending of YAML files, which no program reads. A file there was probably meant for this path. */
export function otherEnding(path: string): string | undefined {
  const other = path.endsWith('.yml') ? path.replace(/yml$/, 'yaml') : path.replace(/yaml$/, 'yml');
  return other === path ? undefined : other;
}

/** The warning for a fairway.yaml without a fairway.yml. */
export function ignoredFleet(file: string): Problem {
  const message = 'this file is not read, so every setting has its default';
  return { code: 'fleet-ignored', severity: 'warning', file, message, hint: 'rename it to fairway.yml' };
}

/** Where a misplaced fairway.yml may be. For a/b/eu.yml, returns a/fairway.yml and fairway.yml. */
export function fleetPathsAbove(path: string): readonly string[] {
  const folders = path.split(/[/\\]/).slice(0, -1);
  return folders
    .flatMap((name, i) => (['', '.', '..'].includes(name) ? [] : [...folders.slice(0, i), 'fairway.yml'].join('/')))
    .toReversed();
}

/** The warning for a fairway.yml above the folder of the rollouts file. */
export function ignoredOuterFleet(file: string, rollouts: string): Problem {
  const hint = `it is not beside ${rollouts}: name it with --fleet. For a cluster's own file, name the shared rollouts.yml and the cluster`;
  return { ...ignoredFleet(file), hint };
}

/** The fleet's settings for one cluster, without the namespaces that the cluster excludes. Without a fairway.yml, every setting has its default. */
export function loadFleet(fleet: Parsed<Fleet> | undefined, cluster?: string): Parsed<Fleet> {
  if (fleet?.kind === 'invalid') return fleet;
  const { value, problems } = fleet ?? { value: defaultFleet, problems: [] };
  if (cluster === undefined || value.clusters === undefined) return { kind: 'valid', value, problems };
  const clusterSettings = value.clusters.get(cluster);
  if (clusterSettings === undefined)
    return { kind: 'invalid', problems: [...problems, unknownCluster(cluster, value.clusters)] };
  const { exclude, proxiesPerMinute = value.mover.proxiesPerMinute } = clusterSettings;
  const mover = { ...value.mover, proxiesPerMinute };
  return { kind: 'valid', value: { ...value, mover, exclude: [...value.exclude, ...exclude] }, problems };
}

function unknownCluster(name: string, clusters: ReadonlyMap<string, unknown>): Problem {
  const message = `fairway.yml lists no cluster ${JSON.stringify(name)}`;
  return { code: 'cluster-unknown', severity: 'error', message, hint: `it lists ${[...clusters.keys()].join(', ')}` };
}
