// Repeats a rollback that has failed on a machine, because its cause may have passed and nothing else leads away from the bad revision.
// mxagent tries a revision again only after its tag has changed. So the machine first gets the tag of the revision that it runs,
// which changes no proxy. A later pass then begins the rollback within its limit.
import { type Machine, revisionOf, type Tags, tagKeys, updateOf, updateStartOf } from './machine.ts';

/** From the start of an attempt. mxagent waits two minutes for a proxy, so a shorter pause would hide its failure. */
const [shortestPauseMs, longestPauseMs] = [3 * 60_000, 30 * 60_000];

/** It also counts as a rollback if a person has set the tag to the previous revision. */
export function hasFailedRollback(machine: Machine): boolean {
  const isBack = updateStartOf(machine).isRollback || machine.tags[tagKeys.previous] === revisionOf(machine);
  return isBack && updateOf(machine) === 'failed' && machine.report?.serving !== undefined;
}

/**
 * Undefined if no attempt is due. The pause doubles, because it is the time from the start of the rollback to its last attempt.
 * @param startMs when the namespace began to move to the machine's tag
 */
export function retryTags(machine: Machine, startMs: number, nowMs: number): Tags | undefined {
  const { serving, isIdle, pinned } = machine.report ?? {};
  if (serving === undefined || isIdle !== true || pinned !== undefined || !hasFailedRollback(machine)) return undefined;
  const { atMs } = updateStartOf(machine);
  if (nowMs - atMs < Math.min(longestPauseMs, Math.max(shortestPauseMs, atMs - startMs))) return undefined;
  return { [tagKeys.previous]: revisionOf(machine), [tagKeys.revision]: serving };
}

/** Whether mxagent has not read the tag of `retryTags` yet. It would miss a change that is taken back before that. */
export function awaitsRetryTag(machine: Machine, target: string): boolean {
  const { failed, pinned } = machine.report ?? {};
  return failed?.revision === target && pinned === undefined && revisionOf(machine) === machine.report?.serving;
}
