// Limits the pages of lists. The JSON of one object can have 9 MB, and several resources are listed at the same time.

/**
 * After a larger page, the next request is for fewer objects. Bytes alone do not limit the memory, because the parser needs 64 bytes
 * for each `{},`, and 260 for an object whose key is new to V8. A page of one object has no limit, because etcd limits the object.
 */
export function pageLimits(objects: number): { readonly maxBytes?: number; readonly maxValues?: number } {
  return objects > 1 ? { maxBytes: 32 * 2 ** 20, maxValues: 750_000 } : {};
}

/** The number of objects to request after a page was too long. */
export function shrunkLimit(objects: number): number {
  return Math.max(1, Math.floor(objects / 4));
}

/** The number of objects to request after a page has arrived. */
export function grownLimit(objects: number, pageSize: number): number {
  return Math.min(pageSize, 2 * objects);
}

/** Whether a request has failed because the response exceeds one of its limits. */
export function isTooLong(error: unknown): boolean {
  return error instanceof Error && error.cause instanceof RangeError;
}
