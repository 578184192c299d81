// Limits the processor time of watches. A tenant can make each event of its objects cost 200 ms, and send several in a second.
// Without pauses, reviews and probes would time out. With them, busy watches get equal shares of a third of the time.

/** Milliseconds of rest for each millisecond of work. Only time in which no watch works counts as rest. */
const restFactor = 2;
/** A watch may work this long without a pause. */
const burstMs = 20;
/** A watch counts as busy until this time after its pause. */
const busyMs = 1000;

/** Does the work for one event, and returns how long its watch must then pause. */
export type Meter = (work: () => void) => number;

/** The returned function creates the meter of one watch. */
export function watchBudget(nowMs = () => performance.now()): () => Meter {
  /** The sum for all watches. */
  let workedMs = 0;
  const busyUntilMs = new Map<Meter, number>();
  const pause = (meter: Meter, usedMs: number): number => {
    for (const [other, untilMs] of busyUntilMs) if (other === meter || untilMs < nowMs()) busyUntilMs.delete(other);
    const pauseMs = ((1 + restFactor) * (busyUntilMs.size + 1) - 1) * usedMs;
    busyUntilMs.set(meter, nowMs() + pauseMs + busyMs);
    return pauseMs;
  };
  return () => {
    let [usedMs, lastRestedMs] = [0, 0];
    const meter: Meter = (work) => {
      const beganMs = nowMs();
      work();
      const [tookMs, restedMs] = [nowMs() - beganMs, beganMs - workedMs];
      usedMs = Math.max(0, usedMs - (restedMs - lastRestedMs) / restFactor) + tookMs;
      lastRestedMs = restedMs;
      workedMs += tookMs;
      return usedMs < burstMs ? 0 : pause(meter, usedMs);
    };
    return meter;
  };
}
