// Finds and removes the directives of a strategic merge patch (merge.ts).
import { isObject, type JsonObject, type JsonValue, put } from '../../std/json.ts';

/** Removes nulls and directives; undefined if the value itself is a directive. */
export function withoutDirectives(value: JsonValue): JsonValue | undefined {
  if (!hasDirectives(value, true)) return value;
  if (Array.isArray(value)) return value.map(withoutDirectives).filter((item) => item !== undefined);
  if (!isObject(value) || Object.hasOwn(value, '$patch')) return undefined;
  const result: JsonObject = {};
  for (const key in value) {
    const inner = value[key] ?? null;
    const clean = inner === null ? undefined : withoutDirectives(inner);
    if (clean !== undefined) put(result, key, clean);
  }
  return result;
}

/** Whether a value contains directives, such as `$patch`, or with `orNulls` a member that is null. */
export function hasDirectives(value: JsonValue, orNulls = false): boolean {
  if (typeof value !== 'object' || value === null) return false;
  if (Array.isArray(value)) return value.some((item) => hasDirectives(item, orNulls));
  for (const key in value) {
    const member = value[key] ?? null;
    if (key[0] === '$' || (member === null ? orNulls : hasDirectives(member, orNulls))) return true;
  }
  return false;
}
