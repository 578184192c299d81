// Writes the tags that a pass has chosen, at the pace that a cloud allows.
import {
  groupOf,
  type TagChange,
  tagKeys,
  type UpdateProblem,
  updateStartOf,
  withTags,
} from '../../../core/vm/updates/index.ts';
import type { Cloud } from '../../../ports/cloud.ts';
import type { Log } from '../../../ports/log.ts';

/** After a rejection, another machine goes first. After a time-out, the same one does: two writes could exceed `maxUnavailable`. */
const hints = {
  rejected: 'remove the cause; the mover tries again',
  unconfirmed: 'the cloud may still set them, so the next pass tries the same machine',
} as const;

/** EC2 allows an account ten calls of CreateTags per second. */
const writePauseMs = 200;
/** A pause takes effect after this many writes at most. Each check sends a request to the API server. */
const writesPerCheck = 5;
/** After this time the observed health is too old. The next pass continues. */
const writingMs = 30_000;

interface Dependencies {
  readonly cloud: Cloud;
  readonly nowMs: () => number;
  readonly sleep: (ms: number) => Promise<void>;
  readonly log: Log;
}

interface Writing {
  /** As in `PassMemory`. */
  readonly rejected: Set<string>;
  readonly failed?: ReadonlySet<string | undefined>;
  readonly leadership: AbortSignal;
  readonly observedMs: number;
  /** Whether the rules have changed. The next pass then chooses again. */
  readonly isOutdated: () => Promise<boolean>;
}

/** Returns a problem for each change that has failed, and the machines whose updates have begun, with their new tags. */
export async function writeAll(changes: readonly TagChange[], context: Dependencies, writing: Writing) {
  const { leadership, observedMs, isOutdated } = writing;
  const writes: Promise<UpdateProblem | undefined>[] = [];
  const sorted = changes.toSorted((a, b) => rankOf(a) - rankOf(b));
  for (const [i, change] of sorted.entries()) {
    if (i > 0 && i % writesPerCheck === 0 && (await isOutdated())) break;
    if (leadership.aborted || context.nowMs() - observedMs > writingMs) break;
    writes.push(write(change, context, writing));
    await context.sleep(writePauseMs);
  }
  const results = await Promise.all(writes);
  const written = sorted.slice(0, results.length).filter((_, i) => results[i] === undefined);
  return {
    begun: written.filter(({ kind }) => kind === 'begin').map(({ machine, tags }) => withTags(machine, tags)),
    failures: results.flatMap((problem) => problem ?? []),
  };
}

/** A pass may not have time for all changes. */
function rankOf({ kind, machine, tags }: TagChange): number {
  if (machine.rejection !== undefined) return 4;
  if (kind === 'retry') return 1;
  if (kind !== 'begin') return 3;
  if (!machine.isHealthy) return 0;
  return updateStartOf(withTags(machine, tags)).isRollback ? 1 : 2;
}

const messages = {
  begin: 'update begins',
  finish: 'update has ended',
  schedule: 'time of the roll-out recorded',
  retry: 'rollback will be repeated',
};

async function write(
  { kind, machine, tags }: TagChange,
  { cloud, log }: Dependencies,
  { leadership, rejected, failed }: Writing,
): Promise<UpdateProblem | undefined> {
  const hasFailedBefore = rejected.delete(machine.id) || failed?.has(machine.id) === true;
  try {
    await cloud.setTags(machine.id, tags, leadership);
    log.info({ machine: machine.id, tags }, messages[kind]);
    return undefined;
  } catch (error) {
    const message = `cannot set the tags: ${error instanceof Error ? error.message : String(error)}`;
    // No upgrade begins until a machine has the start time of the roll-out.
    const isNeeded = kind === 'begin' || (tags[tagKeys.rollout] ?? '') !== '';
    const stuck = hasFailedBefore && isNeeded ? { stuckGroup: groupOf(machine) } : {};
    const problem = { code: 'machine-tags', severity: 'error', path: machine.id, message, ...stuck } as const;
    if (error instanceof Error && error.name === 'TimeoutError') return { ...problem, hint: hints.unconfirmed };
    rejected.add(machine.id);
    return { ...problem, hint: hints.rejected };
  }
}
