// Keys that are numbers. V8 stores them in an array as long as the number, so a copy of `{"1023": 0, "2575": 0}` needs 31 KB.
// `JSON.parse`, `put` and `objectOf` avoid that array. `{...object}` does not, so the injector also limits the number of such keys.

export function isNumberKey(key: string): boolean {
  const first = key.charCodeAt(0);
  return first >= 0x30 && first <= 0x39 && /^\d{1,10}$/.test(key);
}

const largestIndex = 2 ** 32 - 2;

/** An object that has ever had a very large index keeps its numbers in a hash table. An array would get that length. */
export function makeSparse(object: Record<number, unknown>): void {
  if (Array.isArray(object) || Object.hasOwn(object, largestIndex)) return;
  object[largestIndex] = null;
  delete object[largestIndex];
}

/** At least the number of such keys in a JSON text. Takes linear time. */
export function countNumberKeys(text: string): number {
  return text.match(/"(?:\d|\\u003\d){1,10}"\s*:/g)?.length ?? 0;
}
