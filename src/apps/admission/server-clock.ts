// The clock for certificates. API servers judge them, so one node with a wrong clock must not date them for all replicas.
import type { Log } from '../../ports/log.ts';

/** The header Date has whole seconds, and a response can be slow. */
const toleranceMs = 60_000;

/** The function takes the API server's present time, and returns a clock: the own one, unless the two differ by more than a minute. */
export function serverClock(nowMs: () => number, log: Log): (dateMs: number | undefined) => () => number {
  let offsetMs = 0;
  return (dateMs) => {
    const differenceMs = dateMs === undefined ? offsetMs : dateMs - nowMs();
    const isWrong = Math.abs(differenceMs) > toleranceMs;
    if (isWrong && offsetMs === 0)
      log.warn({ differenceMs }, "the node's clock seems wrong, so certificates use the API server's time");
    offsetMs = isWrong ? differenceMs : 0;
    return () => nowMs() + offsetMs;
  };
}
