// Compares two parsed documents except for changed keys. `mutate` uses it to check edits of the complete parser with a
// second YAML parser.
import { sameValue } from './change.ts';

/**
 * Whether two values are equal without the members `keys` and without mappings that are empty or null then. Shared
 * parts are allowed. A mapping may be a Map.
 */
export function equalExceptKeys(before: unknown, after: unknown, keys: ReadonlySet<string>): boolean {
  return sameValue(without(before, keys, new Map()), without(after, keys, new Map()));
}

function without(value: unknown, keys: ReadonlySet<string>, done: Map<object, unknown>): unknown {
  if (typeof value !== 'object' || value === null) return value;
  const known = done.get(value);
  if (known !== undefined) return known;
  const copy: unknown[] | Record<string, unknown> = Array.isArray(value) ? [] : {};
  done.set(value, copy);
  for (const [key, inner] of entriesOf(value)) {
    if (keys.has(key)) continue;
    const kept = without(inner, keys, done);
    if (!isEmpty(kept) || Array.isArray(value)) Object.assign(copy, { [key]: kept });
  }
  return copy;
}

/** Keys that are collections are not compared, because kubectl rejects them. */
function entriesOf(value: object): readonly (readonly [string, unknown])[] {
  if (!(value instanceof Map)) return Object.entries(value);
  const entries = [...(value as ReadonlyMap<unknown, unknown>)];
  return entries.filter(([key]) => key === null || typeof key !== 'object').map(([key, inner]) => [String(key), inner]);
}

function isEmpty(value: unknown): boolean {
  return (
    value === null || (typeof value === 'object' && !Array.isArray(value) && Object.keys(value ?? {}).length === 0)
  );
}
