// Applies a patch to a pod, as the API server does.
import { asList, asObject, isObject, type JsonObject } from '../../../core/std/json.ts';

/** A strategic merge patch: null removes a member, and items of lists are merged by name. */
export function merged(before: JsonObject, patch: JsonObject): JsonObject {
  const result = { ...before };
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) delete result[key];
    else if (Array.isArray(value)) result[key] = mergedList(asList(before[key]), value);
    else result[key] = isObject(value) ? merged(asObject(before[key]), value) : value;
  }
  return result;
}

function mergedList(before: readonly unknown[], patch: readonly unknown[]): JsonObject[] {
  const byName = new Map(before.map((item) => [asObject(item)['name'], asObject(item)]));
  for (const item of patch.map(asObject)) byName.set(item['name'], merged(byName.get(item['name']) ?? {}, item));
  return [...byName.values()];
}
