// Moves one running pod to another revision: repeats the steps of its handover until that ends.
import type { Step } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { Handover, pause } from './handover.ts';
import type { MoveContext, Outcome, PodMove } from './move-context.ts';

/** The API server and the pod's network may fail for this long. */
const patienceMs = 60_000;

/** @throws TransientError if the cluster does not answer for a minute; a later call can continue */
export async function movePod(context: MoveContext, move: PodMove, onStep: (step: Step) => void): Promise<Outcome> {
  const handover = new Handover(context, move);
  let failingSinceMs: number | undefined;
  let outcome: Outcome | undefined;
  try {
    for (;;) {
      try {
        outcome = await handover.advance(onStep);
        if (outcome !== undefined) return outcome;
        failingSinceMs = undefined;
      } catch (error) {
        failingSinceMs ??= context.nowMs();
        if (!(error instanceof TransientError) || context.nowMs() - failingSinceMs > patienceMs) throw error;
        await pause(context);
      }
    }
  } finally {
    context.starts.end(move.uid ?? move.name);
    const how = outcome?.kind ?? 'interrupted';
    await context.gate.finish(move.name, how === 'failed' || how === 'interrupted' ? how : undefined);
  }
}
