// Finds keys that are numbers. V8 stores them in an array as long as the number, so a copy of `{"1023": 0, "2575": 0}` needs 31 KB.
// Any code may copy an object, so the readers of untrusted data limit how many such keys it has. Only `JSON.parse` avoids that array.

export function isNumberKey(key: string): boolean {
  const first = key.charCodeAt(0);
  return first >= 0x30 && first <= 0x39 && /^\d{1,10}$/.test(key);
}

/** At least the number of such keys in a JSON text. Takes linear time. */
export function countNumberKeys(text: string): number {
  return text.match(/"(?:\d|\\u003\d){1,10}"\s*:/g)?.length ?? 0;
}
