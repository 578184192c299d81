// Reads the rules for a running cluster from a folder with rollouts.yml and fairway.yml, for commands that also work without these files.

import { type ReadRules, readRules } from '../../core/admission/review/index.ts';
import { type Problem, SpecError } from '../../core/std/errors.ts';
import { type ClusterChoice, chooseCluster } from './choose-cluster.ts';
import type { Io } from './io.ts';
import { loadFleetFile, readRuleFiles } from './rollout-files.ts';

export interface ClusterRulesFlags {
  /** A folder or an address (config-place.ts). */
  readonly config: string;
  readonly cluster?: string;
}

export interface ClusterRules {
  /** Undefined without rollouts.yml. */
  readonly read: ReadRules | undefined;
  /** The missing rollouts.yml, for a message that begins with "there is no". */
  readonly missing: string | undefined;
  readonly problems: readonly Problem[];
}

/** @throws UsageError if there is no such folder, SpecError with the problems of the files */
export async function readClusterRules(
  flags: Pick<ClusterRulesFlags, 'config'> & ClusterChoice,
  io: Io,
): Promise<ClusterRules> {
  const { config } = flags;
  const { cluster, problems } = await chooseCluster(flags, await loadFleetFile({ config }, io), io);
  const { files, missing } = await readRuleFiles(config, cluster, io);
  if (missing !== undefined) return { read: undefined, missing, problems };
  const read = readRules(files, cluster);
  if (read.kind === 'invalid') throw new SpecError(read.problems);
  return { read: read.value, missing: undefined, problems: [...problems, ...read.problems] };
}
