// Estimates the memory that JSON data needs, for limits on what servers keep.

/** For a short key and its place in an object. */
const fieldBytes = 64;

export function keptBytes(value: unknown): number {
  if (typeof value === 'string') return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  let bytes = 0;
  for (const [key, inner] of Object.entries(value)) bytes += fieldBytes + key.length + keptBytes(inner);
  return bytes;
}
