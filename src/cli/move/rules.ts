// Reads the rules that decide where `fairway move` takes pods.
import type { ReadRules } from '../../core/admission/review/index.ts';
import { areRulesGuessed } from '../../core/rollout/fleet/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import { readClusterRules } from '../shared/cluster-rules.ts';
import type { Io } from '../shared/io.ts';
import { writeLine, writeProblems } from '../shared/print.ts';
import type { MoveFlags } from './flags.ts';

export interface CallRules {
  /** Undefined without rollouts.yml. */
  readonly read: ReadRules | undefined;
  /** The cluster is not known, and clusters have different rules. */
  readonly isGuessed: boolean;
}

/** The way back also works if the files are invalid or cannot be reached. */
export async function readCallRules(flags: MoveFlags, io: Io): Promise<CallRules> {
  try {
    const { read, missing, problems } = await readClusterRules(flags, io);
    writeProblems(problems, io);
    const isGuessed = read !== undefined && areRulesGuessed(read.fleet, problems);
    if (missing !== undefined && flags.config === '.' && flags.to === undefined && flags.back !== true)
      writeLine(
        io.stderr,
        `note: there is no ${missing}, so pods get the revision of a hold, or else that of new pods`,
      );
    if (missing === undefined || flags.config === '.') return { read, isGuessed };
    throw new UsageError(`there is no ${missing}`, { hint: 'name the folder of rollouts.yml with --config' });
  } catch (error) {
    if (flags.back !== true) throw error;
    writeLine(io.stderr, 'warning: the rules cannot be read, so pods can also go back to a retired revision');
    return { read: undefined, isGuessed: false };
  }
}

export function unknownRevision(): UsageError {
  return new UsageError('the revision is not known, because the clusters of fairway.yml have different rules', {
    hint: 'name the cluster with --cluster, or the revision with --to',
  });
}
