// `fairway validate`: reads the files, also those of all clusters, and reports their problems and namespaces with tied patterns.

import { proxyVersions } from '../../core/rollout/fleet/index.ts';
import { unusedBuckets } from '../../core/rollout/index.ts';
import { guardProblems } from '../../core/rollout/mutate/index.ts';
import { findConflicts } from '../../core/rollout/spec/index.ts';
import { formatProblem, type Problem, SpecError } from '../../core/std/errors.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { pushAll } from '../../core/std/push-all.ts';
import type { Io } from '../shared/io.ts';
import { requireNamespaces } from '../shared/namespace-list.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import {
  findRolloutFiles,
  loadRolloutFiles,
  type RolloutFiles,
  readerOf,
  usesCopy,
  withSameFolder,
} from '../shared/rollout-files.ts';
import type { RolloutFlags } from '../shared/rollout-flags.ts';

export interface ValidateFlags extends RolloutFlags {
  readonly namespaces?: string;
  readonly strict?: boolean;
}

export async function validate(flags: ValidateFlags, io: Io): Promise<void> {
  const files = await loadRolloutFiles(flags, io);
  const clusters = flags.cluster === undefined ? await loadClusters(files, flags, io) : [];
  const names =
    flags.namespaces === undefined
      ? undefined
      : (await requireNamespaces(flags.namespaces, io)).map(({ name }) => name);
  const unused = clusters.length === 0 ? [] : unusedBuckets([files, ...clusters]);
  // A cluster's own patterns do not matter, because other clusters may use the same rollouts.yml.
  const exclude = flags.cluster === undefined ? files.fleet.exclude : [];
  const reports = withoutRepeats([
    [...unused, ...files.warnings, ...findConflicts(files.rollouts, names, exclude), ...guardWarnings(files)],
    ...clusters.map((own) => [...own.warnings, ...findConflicts(own.rollouts, names, []), ...guardWarnings(own)]),
  ]);
  const problems = reports.flat();
  if (problems.some(({ severity }) => severity === 'error')) throw new SpecError(problems);
  writeProblems(problems, io);
  for (const [index, { rollouts }] of [files, ...clusters].entries()) {
    const buckets = pluralize(rollouts.buckets.length + 1, 'bucket');
    const found = reports[index]?.length ?? 0;
    writeLine(io.stderr, `${rollouts.file}: ${buckets}, ${found === 0 ? 'no problems' : pluralize(found, 'warning')}`);
  }
  if (flags.strict === true && (problems.length > 0 || (await usesCopy(flags, io)))) io.exitCode = 1;
}

function guardWarnings({ rollouts, fleet, paths }: RolloutFiles): readonly Problem[] {
  const guarded = [rollouts.defaultBucket, ...rollouts.buckets].filter(
    ({ name }) => fleet.shutdownGuard?.buckets?.includes(name) !== false,
  );
  const revisions = guarded.flatMap(({ shares }) => [...shares].filter(([, share]) => share > 0).map(([name]) => name));
  return guardProblems({ ...fleet, ...proxyVersions(fleet) }, [...new Set(revisions)]).map((problem) => ({
    ...problem,
    file: paths.fleet,
  }));
}

/** The files of each cluster that has its own rollouts.yml. @throws SpecError with the problems of all */
async function loadClusters(
  { fleet, paths }: RolloutFiles,
  flags: RolloutFlags,
  io: Io,
): Promise<readonly RolloutFiles[]> {
  const loaded = new Map<string, RolloutFiles>();
  const problems: Problem[] = [];
  for (const [name, { rollouts }] of fleet.clusters ?? []) {
    if (rollouts === undefined || loaded.has(rollouts)) continue;
    try {
      loaded.set(rollouts, await loadCluster(name, flags, io));
    } catch (error) {
      if (!(error instanceof SpecError)) throw error;
      pushAll(problems, error.problems);
    }
  }
  if (problems.length > 0) throw new SpecError(withoutRepeats([problems]).flat());
  // The file of --rollouts is checked already.
  return [...loaded.values()].filter((own) => flags.rollouts === undefined || own.paths.rollouts !== paths.rollouts);
}

async function loadCluster(cluster: string, { lock, ...flags }: RolloutFlags, io: Io): Promise<RolloutFiles> {
  // The file of --lock belongs to the fleet's rollouts.yml.
  const own = { ...flags, cluster, ...(lock === false ? { lock } : {}) };
  const found = await findRolloutFiles(withSameFolder(own, io), readerOf(flags, io));
  if (found.kind === 'found') return found.value;
  const message = `there is no ${found.path}, which is the rollouts file of cluster ${cluster}`;
  const hint = `create it, or remove clusters.${cluster}.rollouts from fairway.yml`;
  throw new SpecError([{ code: 'rollouts-missing', severity: 'error', message, hint }]);
}

/** All clusters share fairway.yml, whose problems are reported once. */
function withoutRepeats(reports: readonly (readonly Problem[])[]): readonly (readonly Problem[])[] {
  const seen = new Set<string>();
  return reports.map((problems) =>
    problems.filter((problem) => {
      const text = formatProblem(problem);
      return !seen.has(text) && seen.add(text);
    }),
  );
}
