// Limits the processor time of watches. A tenant can make each event of its objects cost 200 ms, and send several in a second.
// Without pauses, reviews and probes would time out. With them, only the watch of that kind falls behind.

/** Milliseconds of pause for each millisecond of work. So all busy watches together get a third of the time. */
const pauseFactor = 2;
/** A watch may work this long without a pause. */
const burstMs = 20;

/** Does the work for one event, and returns how long its watch must then pause. */
export type Meter = (work: () => void) => number;

/** The returned function creates the meter of one watch. */
export function watchBudget(nowMs = () => performance.now()): () => Meter {
  /** When the pauses of all watches have ended. */
  let freeAtMs = 0;
  return () => {
    let [usedMs, endedMs] = [0, 0];
    return (work) => {
      const beganMs = nowMs();
      work();
      usedMs = Math.max(0, usedMs - (beganMs - endedMs) / pauseFactor);
      endedMs = nowMs();
      usedMs += endedMs - beganMs;
      if (usedMs < burstMs) return 0;
      freeAtMs = Math.max(freeAtMs, endedMs - usedMs) + (1 + pauseFactor) * usedMs;
      return freeAtMs - endedMs;
    };
  };
}
