// Performs a move with the way `replace`.
import { isUrgent, type Move, type MoveResult } from '../../../core/progress/moves/index.ts';
import { type ReplaceDependencies, replacePod } from '../replace-pod.ts';
import { refused } from './choose-way.ts';
import { failed, gone } from './result.ts';

/** @param to undefined: only finish a replacement that has begun */
export async function moveByReplacing(
  move: Move,
  to: string | undefined,
  { signal, context }: { readonly signal: AbortSignal; readonly context: ReplaceDependencies },
): Promise<MoveResult> {
  const { namespace, pod, isRecalled } = move;
  // The record of an interrupted replacement says whether it is a rescue.
  const old = { namespace, ...pod, to, isRecalled, isRescue: isUrgent(move) && move.reason !== 'interrupted' };
  const sleep = (ms: number): Promise<void> => context.sleep(ms).then(() => signal.throwIfAborted());
  const outcome = await replacePod({ ...context, sleep }, old);
  if (isRecalled && outcome.kind === 'refused') return { kind: 'later', because: 'its replacement was undone' };
  if (outcome.kind === 'failed') return failed('replace', outcome.because);
  if (outcome.kind === 'refused') return { ...refused('replace', outcome), pauseMs: outcome.pauseMs };
  return outcome.kind === 'done' ? { ...outcome, kind: 'moved', way: 'replace' } : gone;
}
