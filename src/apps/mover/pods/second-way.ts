// Tries `replace` after a hold or a rollback has failed in place. Some failures happen only in place, for example if the two revisions have different DNS addresses.
import { isUrgent, type Move, type MoveResult, type Pending } from '../../../core/progress/moves/index.ts';
import { adviceToAdd, type Way } from '../../../core/rollout/fleet/index.ts';
import { workloadKey } from '../../../core/rollout/inventory/index.ts';
import type { Pod } from '../../../core/sidecar/handover/index.ts';
import { chooseWay, type WayContext } from './choose-way.ts';

export type Failure = Extract<MoveResult, { readonly remedy: string }>;

/** Longer than the longest back-off. Without a try for this time, the hold or the rollback has ended. */
const keepMs = 7_200_000;

export function hasSecondWay(move: Pending, ways: readonly Way[]): boolean {
  return move.kind === 'Deployment' && ways.includes('replace') && (isUrgent(move) || move.isBackward === true);
}

export class SecondWay {
  readonly #context: WayContext;
  /** By workload and revision. These workloads must not repeat their move in place, because each failure can lose connections. */
  readonly #failures = new Map<string, { readonly failure: Failure; readonly triedMs: number }>();

  constructor(context: WayContext) {
    this.#context = context;
  }

  /** The failure in place of a pod of the same workload. */
  earlierFailure(move: Move): Failure | undefined {
    const { failure, triedMs = 0 } = this.#failures.get(keyOf(move)) ?? {};
    return this.#context.nowMs() - triedMs < keepMs ? failure : undefined;
  }

  /** All workloads begin in place again. */
  forgetFailures(): void {
    this.#failures.clear();
  }

  /** Calls `replace` if that way is possible now. A refusal stays a refusal, so the mover tries `replace` again. */
  async run(pod: Pod, move: Move, failure: Failure, replace: () => Promise<MoveResult>): Promise<MoveResult> {
    this.#failures.set(keyOf(move), { failure, triedMs: this.#context.nowMs() });
    const choice = await chooseWay(this.#context, pod, { ...move, ways: ['replace'], isUrgent: isUrgent(move) });
    const result = 'because' in choice ? choice : await replace();
    if (result.kind === 'later') return result;
    if (result.kind === 'moved') return { ...result, earlierFailure: failure.because };
    const because = `${failure.because}; replace: ${result.because}`;
    if (result.kind === 'failed') {
      this.#failures.delete(keyOf(move));
      return { ...failure, because };
    }
    const remedy = `${result.remedy.replace(adviceToAdd['in-place'], '')}. To try in place again, ${failure.remedy}`;
    return { ...result, because, remedy };
  }
}

const keyOf = (move: Move): string => `${workloadKey(move)} ${move.to}`;
