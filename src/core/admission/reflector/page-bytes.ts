// Limits the pages of lists. The JSON of one object can have 9 MB, and several resources are listed at the same time.

/** After a longer page, the next request is for fewer objects. */
export const maxPageBytes = 32 * 2 ** 20;

/** Whether a request has failed because the response is longer than its limit. */
export function isTooLong(error: unknown): boolean {
  return error instanceof Error && error.cause instanceof RangeError;
}
