// Estimates whether a copy is behind the cluster. Events have no time, so the sign of a lag is that the watch keeps pausing.

/** A pause is remembered ten times as long as it lasts. So a watch that pauses for less than a tenth of the time keeps up. */
const memoryFactor = 10;
/** One second of pauses, for example in the drain of a node, delays events too little to count. */
const toleratedMs = memoryFactor * 1000;
const longestMemoryMs = 2 * toleratedMs;

/** Adds a pause to `calmAtMs`, the time at which all pauses are forgotten. */
export function afterPause(calmAtMs: number, pauseMs: number, nowMs: number): number {
  return Math.min(Math.max(calmAtMs, nowMs) + memoryFactor * pauseMs, nowMs + longestMemoryMs);
}

/** Also true while no watch runs, such as during a list or after a failure. */
export function isBehind({ at, calmAtMs }: { readonly at: string; readonly calmAtMs: number }, nowMs: number): boolean {
  return at !== 'watching' || calmAtMs - nowMs > toleratedMs;
}
