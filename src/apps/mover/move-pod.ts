// Moves one running pod to another revision: repeats the steps of its handover until that ends.
import type { Step } from '../../core/sidecar/handover/index.ts';
import { Handover } from './handover.ts';
import type { MoveContext, Outcome, PodMove } from './move-context.ts';
import { patiently } from './patiently.ts';
import { pause } from './pause.ts';

/** @throws TransientError if the cluster does not answer for a minute; a later call can continue */
export async function movePod(context: MoveContext, move: PodMove, onStep: (step: Step) => void): Promise<Outcome> {
  const handover = new Handover(context, move);
  let outcome: Outcome | undefined;
  try {
    outcome = await patiently(
      () => handover.advance(onStep),
      context.nowMs,
      () => pause(context),
    );
    return outcome;
  } finally {
    context.starts.end(move.uid ?? move.name);
    const how = outcome?.kind ?? 'interrupted';
    await context.gate.finish(move.name, how === 'failed' || how === 'interrupted' ? how : undefined);
  }
}
