// What an error of a move means. Most errors pass, but one that lasts needs a person.
import type { Way } from '../../rollout/fleet/index.ts';
import { lastTry } from './back-off.ts';
import type { Move } from './pending.ts';
import type { Schedule } from './schedule.ts';
import type { MoveResult } from './stops.ts';

/** With the back-off, the fourth try begins after 35 seconds. */
const quietTries = 3;
/** A handover repeats failed requests for this long. */
const quietMs = 60_000;

const remedy = 'the mover tries again; if the error lasts, repair what it names, such as a webhook or port forwarding';

export function resultOfError(
  { tried }: Pick<Schedule, 'tried'>,
  move: Move,
  error: { readonly way: Way; readonly because: string },
  nowMs: number,
): MoveResult {
  const tries = lastTry(tried, move.pod.uid, move)?.count ?? 0;
  if (tries < quietTries && nowMs - move.beganMs < quietMs) return { kind: 'later', because: error.because };
  return { kind: 'refused', ...error, remedy, cause: 'error' };
}
