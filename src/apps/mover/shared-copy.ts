// Lets running moves share the objects that they have listed. Otherwise 25 moves of a namespace would keep 25 copies of each list.
import { isDeepStrictEqual } from 'node:util';

const copies = new Map<string, WeakRef<object>>();
const collected = new FinalizationRegistry<string>((uid) => {
  if (copies.get(uid)?.deref() === undefined) copies.delete(uid);
});

/** Returns an equal value that another move still keeps, or else `value`. Nothing may change the result. */
export function sharedCopy<T>(uid: string | undefined, value: T): T {
  if (uid === undefined || typeof value !== 'object' || value === null) return value;
  const earlier = copies.get(uid)?.deref();
  if (isDeepStrictEqual(earlier, value)) return earlier as T;
  copies.set(uid, new WeakRef(value));
  collected.register(value, uid);
  return value;
}
