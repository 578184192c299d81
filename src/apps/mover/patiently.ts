// Repeats the steps of a move while requests fail for a short time.
import { TransientError } from '../../core/std/errors.ts';

/** The API server and the pod's network may fail for this long. */
const patienceMs = 60_000;

/**
 * Calls `step` until it has a result, and `pause` after each error.
 * @throws TransientError if all steps have failed for a minute
 */
export async function patiently<T>(
  step: () => Promise<T | undefined>,
  nowMs: () => number,
  pause: () => Promise<unknown>,
): Promise<T> {
  let failingSinceMs: number | undefined;
  for (;;) {
    try {
      const result = await step();
      if (result !== undefined) return result;
      failingSinceMs = undefined;
    } catch (error) {
      failingSinceMs ??= nowMs();
      if (!(error instanceof TransientError) || nowMs() - failingSinceMs > patienceMs) throw error;
      await pause();
    }
  }
}
