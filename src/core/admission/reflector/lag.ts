// Estimates whether a copy is behind the cluster. Events have no time, so the sign of a lag is that the watch keeps pausing.

export interface Lag {
  /** When all pauses are forgotten. */
  readonly calmAtMs: number;
  /** When the pauses began, or the last list ended if that is later. */
  readonly sinceMs: number;
  /** How long the last list took. */
  readonly listMs: number;
}

export const noLag: Lag = { calmAtMs: 0, sinceMs: 0, listMs: 0 };

/** A pause is remembered ten times as long as it lasts. So a watch that pauses for less than a tenth of the time keeps up. */
const memoryFactor = 10;
/** One second of pauses, for example in the drain of a node, delays events too little to count. */
const toleratedMs = memoryFactor * 1000;
const longestMemoryMs = 2 * toleratedMs;

export function afterPause({ calmAtMs, sinceMs, listMs }: Lag, pauseMs: number, nowMs: number): Lag {
  const laterMs = Math.max(calmAtMs, nowMs) + memoryFactor * pauseMs;
  return { calmAtMs: Math.min(laterMs, nowMs + longestMemoryMs), sinceMs: calmAtMs < nowMs ? nowMs : sinceMs, listMs };
}

export function afterList({ calmAtMs }: Lag, { beganMs, nowMs }: Readonly<Record<'beganMs' | 'nowMs', number>>): Lag {
  return { calmAtMs, sinceMs: nowMs, listMs: nowMs - beganMs };
}

/** Also true while no watch runs, such as during a list or after a failure. */
export function isBehind({ at, lag }: { readonly at: string; readonly lag: Lag }, nowMs: number): boolean {
  return at !== 'watching' || lag.calmAtMs - nowMs > toleratedMs;
}

/** Lists take at most a sixth of the time, so that a tenant cannot use them to load the API server. */
const listFactor = 5;
const shortestGapMs = 5000;

/** Whether a new list should replace the waiting events. It has each object once, however often that has changed. */
export function shouldSkipEvents(lag: Lag, nowMs: number): boolean {
  return (
    isBehind({ at: 'watching', lag }, nowMs) && nowMs - lag.sinceMs > Math.max(shortestGapMs, listFactor * lag.listMs)
  );
}
