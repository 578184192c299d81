// Copies some members of an object.
import { asObject, type JsonObject } from './json.ts';

/** Returns an empty object if the value is not an object. */
export function pick(value: unknown, keys: readonly string[]): JsonObject {
  return Object.fromEntries(Object.entries(asObject(value)).filter(([key]) => keys.includes(key)));
}
