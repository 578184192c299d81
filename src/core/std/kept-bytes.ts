// Estimates the memory that JSON data needs, for limits on what servers keep.

/** For a short key and its place in an object. */
const fieldBytes = 64;

/** It is not recursive, because API servers accept 10,000 levels, also in the `managedFields` of a pod. */
export function keptBytes(value: unknown): number {
  let bytes = 0;
  for (const pending = [value]; pending.length > 0;) {
    const next = pending.pop();
    if (typeof next === 'string') bytes += textBytes(next);
    if (typeof next !== 'object' || next === null) continue;
    for (const [key, inner] of Object.entries(next)) {
      bytes += fieldBytes + textBytes(key);
      pending.push(inner);
    }
  }
  return bytes;
}

/** One character beyond Latin-1 doubles the size of a whole string. */
function textBytes(text: string): number {
  return /[\u0100-\uffff]/.test(text) ? 2 * text.length : text.length;
}
