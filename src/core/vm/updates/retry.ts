// Repeats a rollback that has failed on a machine, because its cause may have passed and nothing else leads away from the bad revision.
import { type Machine, revisionOf, type Tags, tagKeys, updateOf, updateStartOf } from './machine.ts';

/** From the start of one attempt to the next. */
const retryMs = 2 * 60_000;

export function hasFailedRollback(machine: Machine): boolean {
  const previous = machine.tags[tagKeys.previous] ?? '';
  const isRollback = previous === '' || previous === revisionOf(machine);
  return isRollback && updateOf(machine) === 'failed' && machine.report?.serving !== undefined;
}

/**
 * mxagent tries a revision again only after its tag has changed. So the machine first gets the tag of the revision that it runs,
 * which changes no proxy. A later pass then begins the rollback within its limit. Undefined if no attempt is due.
 */
export function retryTags(machine: Machine, nowMs: number): Tags | undefined {
  const { serving, isIdle, pinned } = machine.report ?? {};
  if (serving === undefined || isIdle !== true || pinned !== undefined || !hasFailedRollback(machine)) return undefined;
  if (nowMs - updateStartOf(machine).atMs < retryMs) return undefined;
  return { [tagKeys.previous]: revisionOf(machine), [tagKeys.revision]: serving };
}
