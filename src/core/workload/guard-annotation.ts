// The annotation of the shutdown guard. A second run of the guard reads it, and so does the agent.

/** Its value is the sleep in seconds, which was also added to the grace period. */
export const guardAnnotation = 'fairway.dev/shutdown-guard';

/** Parses the annotation's value; 0 if it is missing or invalid. */
export function guardSeconds(value = ''): number {
  return /^\d{1,4}$/.test(value) ? Number(value) : 0;
}
