// Tries `replace` after a hold or a rollback has failed in place. Some failures happen only in place, for example if the two revisions have different DNS addresses.
import {
  isUrgent,
  type Move,
  type MoveResult,
  mayWaitTest,
  type Pending,
  stopKey,
} from '../../../core/progress/moves/index.ts';
import { adviceToAdd, type Way } from '../../../core/rollout/fleet/index.ts';
import type { Pod } from '../../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import { withWayOut } from '../refusals.ts';
import { chooseWay, refused, type WayContext } from './choose-way.ts';
import { NoRoomError } from './large-objects.ts';

export type Failure = Extract<MoveResult, { readonly remedy: string }>;

/** Other moves have no second way, because their failures must count for the limits that stop a revision. */
export function hasSecondWay(move: Pending, ways: readonly Way[]): boolean {
  return move.kind === 'Deployment' && ways.includes('replace') && isUrgent(move);
}

interface Replacing {
  readonly context: WayContext;
  readonly replace: () => Promise<MoveResult>;
}

export class SecondWay {
  /** By workload and revision. These workloads must not repeat their move in place, because each failure can lose connections. */
  readonly #failures = new Map<string, { readonly move: Move; readonly failure: Failure }>();

  /** The failure in place of a pod of the same workload. */
  earlierFailure(move: Move): Failure | undefined {
    return this.#failures.get(stopKey(move))?.failure;
  }

  /** All other workloads begin in place again. */
  keepOnly(pending: readonly Pending[]): void {
    if (this.#failures.size === 0) return;
    const mayWait = mayWaitTest(pending);
    for (const [key, { move }] of this.#failures) if (!mayWait(move)) this.#failures.delete(key);
  }

  /** Calls `replace` if that way is possible now. After a refusal that can end by itself, the mover tries `replace` again. */
  async run(pod: Pod, move: Move, failure: Failure, { context, replace }: Replacing): Promise<MoveResult> {
    this.#failures.set(stopKey(move), { move, failure });
    const request = { ...move, ways: ['replace'], isUrgent: isUrgent(move) } as const;
    const choice = await chooseWay(context, pod, request).catch(refuseAfterError);
    const result = 'because' in choice ? choice : await replace();
    if (result.kind === 'moved') return { ...result, earlierFailure: failure.because };
    const because = `${failure.because}; replace: ${result.because}`;
    if (result.kind === 'later') return { ...result, because };
    if (result.kind === 'failed' || result.isLasting === true) {
      this.#failures.delete(stopKey(move));
      return { ...failure, because };
    }
    const remedy = `${result.remedy.replace(adviceToAdd['in-place'], '')}. For the failure in place: ${failure.remedy}`;
    return { ...result, because, remedy };
  }
}

function refuseAfterError(error: unknown): Failure {
  if (error instanceof TransientError && !(error instanceof NoRoomError))
    return refused('replace', { because: error.message, hint: 'wait for the next try' });
  if (error instanceof UsageError) return refused('replace', withWayOut(error.message));
  throw error;
}
