// The pause between two observations of a pod that moves.
import type { MoveContext } from './move-context.ts';

const pollMs = 500;

export async function pause({ sleep }: MoveContext): Promise<undefined> {
  await sleep(pollMs);
}
