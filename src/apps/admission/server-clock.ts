// The clock for certificates. API servers check a certificate against their own time, so a node's wrong clock must not set its dates.
import type { Log } from '../../ports/log.ts';

/** The header Date has whole seconds, and a response can be slow. */
const toleranceMs = 60_000;

/** Call the result with the API server's time to get a clock. That is the node's clock, corrected if it is wrong by more than a minute. */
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
