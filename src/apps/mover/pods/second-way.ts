// Tries `replace` after a hold or a rollback has failed in place. Some failures happen only in place, for example if the two revisions have different DNS addresses.
import { isUrgent, type Move, type MoveResult } from '../../../core/progress/moves/index.ts';
import { isStateRefusal } from '../../../core/progress/replace/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { workloadKey } from '../../../core/rollout/inventory/index.ts';
import type { Pod } from '../../../core/sidecar/handover/index.ts';
import { TransientError, UsageError } from '../../../core/std/errors.ts';
import { chooseWay, refused, type WayContext } from './choose-way.ts';

export type Failure = Extract<MoveResult, { readonly remedy: string }>;

/** How long a workload waits for a Deployment that scales or rolls out. */
const waitMs = 600_000;

export function hasSecondWay(move: Move, ways: readonly Way[]): boolean {
  return ways.includes('replace') && (isUrgent(move) || move.isBackward === true);
}

export class SecondWay {
  readonly #context: WayContext;
  /** By workload and revision. These workloads must not repeat their move in place, because each failure can lose connections. */
  readonly #waiting = new Map<string, { readonly failure: Failure; readonly untilMs: number }>();

  constructor(context: WayContext) {
    this.#context = context;
  }

  /** The failure of a workload that waits for `replace`, or whose last pod has moved by it. */
  earlierFailure(move: Move): Failure | undefined {
    // Without a try for that long, the hold or the rollback has ended.
    for (const [key, { untilMs }] of this.#waiting)
      if (this.#context.nowMs() > untilMs + waitMs) this.#waiting.delete(key);
    return this.#waiting.get(keyOf(move))?.failure;
  }

  /** Calls `replace` if that way is possible now. Returns a refusal while the workload waits, and a failure with the reasons of both ways. */
  async run(pod: Pod, move: Move, failure: Failure, replace: () => Promise<MoveResult>): Promise<MoveResult> {
    const { nowMs } = this.#context;
    const key = keyOf(move);
    const request = { ...move, ways: ['replace'], isUrgent: isUrgent(move) } as const;
    const choice = await chooseWay(this.#context, pod, request).catch(refuseAfterError);
    const result = 'because' in choice ? choice : await replace();
    if (result.kind === 'moved' || (result.kind === 'later' && choice.kind === 'replace')) {
      this.#waiting.set(key, { failure, untilMs: nowMs() + waitMs });
      return result;
    }
    const { untilMs = nowMs() + waitMs } = this.#waiting.get(key) ?? {};
    const because = `${failure.because}; replace: ${result.because}`;
    const waits = isStateRefusal(result) && nowMs() < untilMs;
    if (waits) this.#waiting.set(key, { failure, untilMs });
    else this.#waiting.delete(key);
    return { ...(waits ? result : failure), because };
  }
}

const keyOf = (move: Move): string => `${workloadKey(move)} ${move.to}`;

function refuseAfterError(error: unknown): Failure {
  if (error instanceof TransientError || error instanceof UsageError)
    return refused('replace', { because: error.message });
  throw error;
}
