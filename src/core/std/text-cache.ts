// A bounded LRU cache with long texts as keys. It stores a value only when its text appears for the second time (see
// seen-filter.ts). A `get` and the `set` after it hash the text once, because texts are long and most lookups are
// misses.
import { seenFilter } from './seen-filter.ts';

export interface TextCache<T> {
  readonly get: (text: string) => T | undefined;
  /** Stores the value if the text was set before. Removes the least recently used entry if the cache is full. */
  readonly set: (text: string, value: T) => void;
}

/**
 * @param size the maximum number of entries, a power of two
 * @param hashText returns a signed 32-bit number
 */
export function textCache<T>(size: number, hashText: (text: string) => number): TextCache<T> {
  const entries = new Map<number, { readonly text: string; readonly value: T }>();
  const seenBefore = seenFilter(size);
  const last = { text: '', hash: hashText('') };
  const hashOf = (text: string): number => {
    if (text !== last.text) [last.text, last.hash] = [text, hashText(text)];
    return last.hash;
  };
  return {
    get: (text) => {
      const hash = hashOf(text);
      const entry = entries.get(hash);
      if (entry === undefined || entry.text !== text) return undefined;
      entries.delete(hash);
      entries.set(hash, entry);
      return entry.value;
    },
    set: (text, value) => {
      const hash = hashOf(text);
      if (!seenBefore(hash)) return;
      const oldest = entries.size >= size ? entries.keys().next().value : undefined;
      if (oldest !== undefined) entries.delete(oldest);
      entries.set(hash, { text, value });
    },
  };
}
