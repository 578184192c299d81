// Runs the built-in mutators and those of the user for every source, and reports all problems at once. Writes no output.
import { readNamespaces, type StringMap } from '../../core/formats/manifest/index.ts';
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import {
  deployStamp,
  type MutateResult,
  type Mutator,
  mutateStream,
  type NamespaceLabels,
  revisionLabel,
  sharedRemarks,
  shutdownGuard,
} from '../../core/rollout/mutate/index.ts';
import { ManifestError, type Problem } from '../../core/std/errors.ts';
import { type ProxyVersions, versionOfRevision } from '../../core/workload/index.ts';
import type { Io } from '../shared/io.ts';
import type { RevisionFlags, Revisions } from './revisions.ts';
import type { Source } from './sources.ts';

export interface MutateFlags extends RevisionFlags {
  readonly namespace?: string;
  readonly namespaces?: string;
  readonly write?: boolean;
  readonly check?: boolean;
  readonly diff?: boolean;
  readonly postRenderer?: boolean;
  readonly krm?: boolean;
  readonly stamp?: boolean;
  readonly stampPath?: string;
  readonly stampTime?: string;
  readonly mutator: readonly string[];
  readonly overwriteJobs?: boolean;
  readonly strict?: boolean;
  readonly maxBytes: number;
}

/** A source and its result. */
export interface Mutated {
  readonly source: Source;
  readonly result: MutateResult;
}

interface Setting {
  readonly revisions: Revisions;
  readonly flags: MutateFlags;
  readonly io: Io;
}

/** @throws ManifestError with the problems of all sources */
export async function mutateAll(sources: readonly Source[], setting: Setting): Promise<readonly Mutated[]> {
  const { flags, io, revisions } = setting;
  const labelsOf = await namespaceLabels(sources, flags, io);
  const custom = flags.mutator.length === 0 ? [] : await (await import('./custom.ts')).loadMutators(flags.mutator, io);
  const mutated: Mutated[] = [];
  const problems: Problem[] = [];
  for (const source of sources) {
    // If two mutators change the same path, the error names the later one, which must be the user's.
    const mutators = [...(await builtInMutators(source, setting, labelsOf)), ...custom];
    const { namespace } = flags;
    const { kinds, revisionOf, fleet } = revisions;
    const isRetired = fleet && retiredIn(fleet);
    const options = { mutators, kinds, revisionOf, isRetired, ...(namespace === undefined ? {} : { namespace }) };
    const result = mutateStream(source, options);
    const found = [...result.problems, ...(await verificationProblems(result, mutators))];
    for (const problem of found) problems.push({ ...problem, file: source.name });
    mutated.push({ source, result });
  }
  if (problems.some(({ severity }) => severity === 'error')) throw new ManifestError(problems);
  return await withSharedRemarks(mutated, setting);
}

async function withSharedRemarks(
  mutated: readonly Mutated[],
  { flags, revisions: { kinds, fleet, revisionOf } }: Setting,
): Promise<readonly Mutated[]> {
  const isNeeded = mutated.some(({ result }) =>
    result.revisionSelectors.some(({ versions }) => versions !== undefined),
  );
  const versions = isNeeded ? await versionsIn(fleet) : noVersions;
  const { namespace } = flags;
  const shared = sharedRemarks(mutated, { kinds, namespace, versions, revisionOf });
  return mutated.map(({ source, result }, i) => {
    const added = shared[i] ?? [];
    if (added.length === 0) return { source, result };
    const remarks = [...result.remarks, ...added].sort((a, b) => a.offset - b.offset);
    return { source, result: { ...result, remarks } };
  });
}

const noVersions: ProxyVersions = { versionOf: () => undefined, matches: () => false };

async function versionsIn(fleet: Fleet | undefined): Promise<ProxyVersions> {
  const { proxyVersions } = await import('../../core/rollout/fleet/index.ts');
  return proxyVersions(fleet);
}

async function builtInMutators(source: Source, setting: Setting, labelsOf: NamespaceLabels): Promise<Mutator[]> {
  const { flags, io, revisions } = setting;
  const { overwriteJobs = false, stamp = false } = flags;
  const { revisionOf, fleet } = revisions;
  const isRetired = retiredIn(fleet);
  const unlabelled = await unlabelledIn(fleet);
  const versionOf = fleet === undefined ? versionOfRevision : (await versionsIn(fleet)).versionOf;
  const kubernetesMinor = fleet && (await import('../../core/rollout/fleet/index.ts')).commonKubernetesMinor(fleet);
  const label = revisionLabel({
    revisionOf,
    labelsOf,
    overwriteJobs,
    unlabelled,
    isRetired,
    versionOf,
    kubernetesMinor,
  });
  const stamps = stamp ? [deployStamp({ atMs: await stampTime(source, flags, io), nowMs: io.nowMs(), labelsOf })] : [];
  return [label, ...guards(setting, labelsOf, versionOf), ...stamps];
}

function retiredIn(fleet: Fleet | undefined): (revision: string) => boolean {
  return (revision) => fleet?.revisions?.get(revision)?.retired === true;
}

/** Loads the module only if there is a fairway.yml, because its patterns take 15 ms to load. */
async function unlabelledIn(fleet: Fleet | undefined): Promise<(namespace: string) => 'label' | 'leave'> {
  if (fleet === undefined) return () => 'leave';
  const { unlabelledAction } = await import('../../core/rollout/fleet/index.ts');
  return unlabelledAction(fleet);
}

/** The shutdown guard, if fairway.yml enables it. */
function guards(
  { revisions: { fleet, revisionOf } }: Setting,
  labelsOf: NamespaceLabels,
  versionOf: ProxyVersions['versionOf'],
): readonly Mutator[] {
  if (fleet?.shutdownGuard === undefined) return [];
  const { kubernetesMinor } = fleet;
  return [
    shutdownGuard({
      ...fleet.shutdownGuard,
      revisionOf,
      labelsOf,
      proxies: { ...fleet, versionOf },
      ...(kubernetesMinor === undefined ? {} : { kubernetesMinor }),
    }),
  ];
}

async function verificationProblems(
  { changesToVerify }: MutateResult,
  mutators: readonly Mutator[],
): Promise<readonly Problem[]> {
  if (changesToVerify.length === 0) return [];
  const { verifyChanges } = await import('./verify-changes.ts');
  return verifyChanges(changesToVerify, mutators);
}

async function stampTime(source: Source, flags: MutateFlags, io: Io): Promise<number> {
  const { timeOfStamp } = await import('./stamp.ts');
  return timeOfStamp(source, flags, io);
}

/** The labels of the namespaces in the sources and in --namespaces. */
async function namespaceLabels(sources: readonly Source[], flags: MutateFlags, io: Io): Promise<NamespaceLabels> {
  const known = new Map<string, StringMap>();
  const listed =
    flags.namespaces === undefined
      ? []
      : await (await import('../shared/namespace-list.ts')).requireLabelledNamespaces(flags.namespaces, io);
  for (const { name, labels } of listed) known.set(name, Object.fromEntries(labels));
  // Applying a manifest keeps the labels that others have set.
  for (const source of sources)
    for (const { name, labels } of readNamespaces(source)) known.set(name, { ...known.get(name), ...labels });
  return (namespace) => known.get(namespace);
}
