// A probabilistic filter that reports whether a text was added before. It uses four bytes per text. Caches store a text
// only when it appears for the second time, because entries that are never read again cost more garbage collection than
// they save. It can be wrong in both directions (equal hashes, overwritten entries), so use it only to decide what to
// cache.

/** Whether the hash was seen before. Records it. */
export type SeenFilter = (hash: number) => boolean;

/** @param size the number of hashes it remembers, a power of two */
export function seenFilter(size: number): SeenFilter {
  const hashes = new Int32Array(size);
  return (hash) => {
    const slot = (hash ^ (hash >>> 16)) & (size - 1);
    if (hashes[slot] === hash) return true;
    hashes[slot] = hash;
    return false;
  };
}
