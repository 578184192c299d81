// What the end of a handover means for the mover's schedule.
import { failureRemedy } from '../../../core/progress/index.ts';
import type { MoveResult } from '../../../core/progress/moves/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { hasApplicationFailed, isDisrupted, isOver, type Pod } from '../../../core/sidecar/handover/index.ts';
import { type Outcome, outcomeOfEnd, type PodMove } from '../move-context.ts';

export const gone: MoveResult = { kind: 'later', because: 'it has ended' };

export function failed(way: Way, because: string) {
  return { kind: 'failed', way, because, remedy: failureRemedy } as const;
}

/** @param after the pod after the handover; undefined if it no longer exists */
export function resultOf(outcome: Outcome, after: Pod | undefined, move: Pick<PodMove, 'isRescue'>): MoveResult {
  if ('wasDeleted' in outcome) return failed('in-place', outcome.because);
  if (after === undefined || outcome.kind === 'gone') return gone;
  if (outcome.kind === 'taken-over') return { kind: 'later', because: 'another call has taken over' };
  if (isOver(after)) return resultOfEnd(after, move);
  if (outcome.kind === 'done') return { kind: 'moved', way: 'in-place' };
  if (outcome.kind === 'stays') return { kind: 'moved', way: 'in-place', staysBecause: outcome.because };
  if ('hasArrived' in outcome) return { kind: 'later', because: outcome.because, isSoon: true };
  // A pod whose application has failed runs until its bridge has drained.
  return hasApplicationFailed(after) ? resultOfEnd(after, move) : failed('in-place', outcome.because);
}

/** The loss of a node says nothing about the revision. A rescue goes on, because the revision that it leaves may be the cause. */
function resultOfEnd(pod: Pod, { isRescue = false }: Pick<PodMove, 'isRescue'>): MoveResult {
  const end = outcomeOfEnd(pod);
  if (end.kind !== 'stopped' || isRescue || isDisrupted(pod)) return gone;
  return { ...failed('in-place', end.because), hasEnded: true };
}

/** Names the revision of an earlier move that had to be finished first. */
export function withRevision(
  result: MoveResult,
  { destination: { revision: to } }: PodMove,
  wanted: string,
): MoveResult {
  return result.kind !== 'later' && to !== wanted ? { ...result, to } : result;
}
