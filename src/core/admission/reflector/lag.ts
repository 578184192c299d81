// Estimates whether a copy is behind the cluster. Events have no timestamp, so this counts the pauses for which events wait.

export interface Lag {
  /** When all pauses are forgotten. */
  readonly calmAtMs: number;
  /** When the pauses began, or the last list ended if that is later. */
  readonly sinceMs: number;
  /** How long the last list took. */
  readonly listMs: number;
}

export const noLag: Lag = { calmAtMs: 0, sinceMs: 0, listMs: 0 };

/**
 * A pause is remembered four times as long as it lasts, so pauses add up only if they take more than a quarter of the time. A watch that
 * cannot keep up pauses for two thirds or more. Bursts of ordinary events cause pauses too, but fewer.
 */
const memoryFactor = 4;
/** Half a second of pauses, for example in the drain of a node, delays events too little to count. */
const toleratedMs = memoryFactor * 500;
/** A flood still counts during a list and after it. */
const longestMemoryMs = toleratedMs + 10_000;

export function afterPause({ calmAtMs, sinceMs, listMs }: Lag, pauseMs: number, nowMs: number): Lag {
  const laterMs = Math.max(calmAtMs, nowMs) + memoryFactor * pauseMs;
  return { calmAtMs: Math.min(laterMs, nowMs + longestMemoryMs), sinceMs: calmAtMs < nowMs ? nowMs : sinceMs, listMs };
}

export function afterList({ calmAtMs }: Lag, { beganMs, nowMs }: Readonly<Record<'beganMs' | 'nowMs', number>>): Lag {
  return { calmAtMs, sinceMs: nowMs, listMs: nowMs - beganMs };
}

export function keepsPausing({ calmAtMs }: Lag, nowMs: number): boolean {
  return calmAtMs - nowMs > toleratedMs;
}

/** Lists take at most a sixth of the time, so that a tenant cannot use them to load the API server. */
const listFactor = 5;
const shortestGapMs = 5000;

/** Whether a new list should replace the waiting events. It has each object once, however often that has changed. */
export function shouldSkipEvents(lag: Lag, nowMs: number): boolean {
  return keepsPausing(lag, nowMs) && nowMs - lag.sinceMs > Math.max(shortestGapMs, listFactor * lag.listMs);
}
