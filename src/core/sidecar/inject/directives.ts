// Finds and removes the directives of a strategic merge patch (merge.ts).
import { isDeepFrozen } from '../../std/freeze.ts';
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

/** Frozen values without directives and nulls. */
const plainValues = new WeakSet<object>();

/** Whether a value contains directives, such as `$patch`, or with `orNulls` a member that is null. */
export function hasDirectives(value: JsonValue, orNulls = false): boolean {
  if (typeof value !== 'object' || value === null || plainValues.has(value)) return false;
  const isFound = searchMembers(value, orNulls);
  if (!isFound && orNulls && isDeepFrozen(value)) plainValues.add(value);
  return isFound;
}

function searchMembers(value: JsonObject | JsonValue[], orNulls: boolean): boolean {
  if (Array.isArray(value)) return value.some((item) => hasDirectives(item, orNulls));
  for (const key in value) {
    const member = value[key] ?? null;
    if (key[0] === '$' || (member === null ? orNulls : hasDirectives(member, orNulls))) return true;
  }
  return false;
}
