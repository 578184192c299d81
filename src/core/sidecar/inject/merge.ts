// Kubernetes' strategic merge patch. Maps are merged; lists are merged by the key that their type declares, or
// replaced; null deletes. The directives `$patch`, `$retainKeys` and `$deleteFromPrimitiveList/…` are supported.
// `$setElementOrder/…`, which only clients that compute diffs write, is an error. In merged lists, new items of the
// patch come before items that only the original has.

import type { Kind, Type } from '../../formats/gotypes/index.ts';
import { isObject, type JsonObject, type JsonValue, put } from '../../std/json.ts';
import { withoutDirectives } from './directives.ts';
import { InjectError } from './error.ts';

/**
 * Returns `original` with `patch` merged. Neither is changed, but the result shares parts with both.
 * @throws InjectError
 */
export function strategicMerge(type: Type | undefined, original: JsonObject, patch: JsonObject): JsonObject {
  if (patch['$patch'] !== undefined) return directed(patch);
  const result = retained(original, patch);
  for (const key in patch) if (key !== '$retainKeys') mergeField(type, result, key, patch[key] ?? null);
  return result;
}

function directed({ $patch: directive, ...rest }: JsonObject): JsonObject {
  if (directive === 'delete') return {};
  if (directive !== 'replace') throw new InjectError(`unknown patch directive $patch: ${JSON.stringify(directive)}`);
  return rest;
}

/** A shallow copy of `original` with the keys that the patch retains. */
function retained(original: JsonObject, patch: JsonObject): JsonObject {
  const keys = patch['$retainKeys'];
  if (keys === undefined) return { ...original };
  if (!Array.isArray(keys)) throw new InjectError('$retainKeys must be a list');
  const unnamedKey = Object.keys(patch).find(
    (key) => patch[key] !== null && !key.startsWith('$') && !keys.includes(key),
  );
  if (unnamedKey !== undefined) throw new InjectError(`$retainKeys does not name ${unnamedKey}, which the patch sets`);
  return Object.fromEntries(Object.entries(original).filter(([key]) => keys.includes(key)));
}

const deletePrefix = '$deleteFromPrimitiveList/';

function mergeField(type: Type | undefined, original: JsonObject, key: string, value: JsonValue): void {
  if (key.startsWith('$setElementOrder/')) throw new InjectError(`${key} is not supported`);
  if (key.startsWith(deletePrefix)) return deleteItems(original, key.slice(deletePrefix.length), value);
  const old = Object.hasOwn(original, key) ? original[key] : undefined;
  if (value === null) {
    delete original[key];
    return undefined;
  }
  const field = type?.fields.get(key);
  if (isObject(old) && isObject(value)) {
    const kind = field?.kind;
    put(
      original,
      key,
      field?.strategies.includes('replace') === true ? value : strategicMerge(structOf(kind), old, value),
    );
  } else if (Array.isArray(old) && Array.isArray(value)) {
    const merges = field?.strategies.includes('merge') === true;
    const lists: Lists = { type: structOf(field?.kind), key: field?.mergeKey, path: key };
    put(original, key, merges ? mergeLists(lists, old, value) : value);
  } else setValue(original, key, value);
  return undefined;
}

/** Sets a value that the original does not have, or has with another type. */
function setValue(original: JsonObject, key: string, value: JsonValue): void {
  const clean = withoutDirectives(value);
  if (clean === undefined) delete original[key];
  else put(original, key, clean);
}

function structOf(kind: Kind | undefined): Type | undefined {
  if (kind === undefined) return undefined;
  if (kind.of === 'list' || kind.of === 'map') return structOf(kind.item);
  return kind.of === 'struct' ? kind.type : undefined;
}

function deleteItems(original: JsonObject, key: string, value: JsonValue): void {
  const old = original[key];
  if (!Array.isArray(old) || !Array.isArray(value)) return;
  const gone = new Set(value);
  original[key] = old.filter((item) => !gone.has(item));
}

interface Lists {
  readonly type: Type | undefined;
  readonly key: string | undefined;
  readonly path: string;
}

function mergeLists(lists: Lists, old: JsonValue[], patch: JsonValue[]): JsonValue[] {
  if (lists.key === undefined) return mergeScalars(old, patch);
  return mergeObjects({ ...lists, key: lists.key }, old.filter(isObject), patch.filter(isObject));
}

function mergeScalars(old: readonly JsonValue[], patch: readonly JsonValue[]): JsonValue[] {
  const all = [...new Set([...old, ...patch])];
  const fromPatch = [...new Set(patch)];
  return interleave(
    all.filter((item) => !patch.includes(item)),
    fromPatch,
    (item) => old.indexOf(item),
  );
}

interface KeyedLists extends Lists {
  readonly key: string;
}

/** Each repetition of a key in a patch copies the merged item again. */
const maxRepeats = 10;

function mergeObjects(lists: KeyedLists, items: readonly JsonObject[], patchItems: readonly JsonObject[]): JsonValue[] {
  const { old, patch } = applyDirectives(lists, items, patchItems);
  const keyOf = (item: JsonObject) => keyOfItem(lists, item);
  // If the original has a key twice, the patch changes the first item, and the second one follows it.
  const groups = Map.groupBy(old, keyOf);
  const places = new Map([...groups.keys()].map((key, place) => [key, place]));
  const patched = Map.groupBy(patch, keyOf);
  if ([...patched.values()].some(({ length }) => length > maxRepeats))
    throw new InjectError(`more than ${maxRepeats} items of ${lists.path} have the same ${lists.key}`);
  for (const item of patch) {
    const group = groups.get(keyOf(item));
    if (group?.[0] === undefined) groups.set(keyOf(item), [withoutNulls(item) as JsonObject]);
    else group[0] = strategicMerge(lists.type, group[0], item);
  }
  const rest = old.filter((item) => !patched.has(keyOf(item)));
  const firsts = [...patched.keys()].flatMap((key) => groups.get(key) ?? []);
  return interleave<JsonObject>(rest, firsts, (item) => places.get(keyOf(item)) ?? -1);
}

function keyOfItem({ key, path }: KeyedLists, item: JsonObject): JsonValue {
  const value = item[key];
  if (value !== undefined && value !== null) return value;
  throw new InjectError(
    `an item of ${path} does not contain its merge key ${key}: ${JSON.stringify(item).slice(0, 80)}`,
  );
}

function withoutNulls(item: JsonValue): JsonValue {
  return withoutDirectives(item) ?? {};
}

/** Applies the items with `$patch: delete` or `$patch: replace`. */
function applyDirectives(
  lists: KeyedLists,
  old: readonly JsonObject[],
  patch: readonly JsonObject[],
): { readonly old: readonly JsonObject[]; readonly patch: readonly JsonObject[] } {
  const plain = patch.filter((item) => !Object.hasOwn(item, '$patch'));
  if (plain.length === patch.length) return { old, patch };
  let kept = old;
  let replaces = false;
  for (const item of patch) {
    const directive = item['$patch'];
    if (directive === 'replace') replaces = true;
    else if (directive === 'delete') {
      const key = keyOfItem(lists, item);
      kept = kept.filter((each) => each[lists.key] !== key);
    } else if (directive !== undefined)
      throw new InjectError(`unknown patch directive $patch: ${JSON.stringify(directive)}`);
  }
  return replaces ? { old: plain, patch: [] } : { old: kept, patch: plain };
}

/**
 * Interleaves the items that only the original has (`left`) with those of the patch (`right`) and keeps the order of
 * both. An item of the original comes first only if the next item of the patch is in the original too, at a later
 * position.
 */
function interleave<T>(left: readonly T[], right: readonly T[], placeOf: (item: T) => number): T[] {
  const result: T[] = [];
  let [i, j] = [0, 0];
  while (i < left.length || j < right.length) {
    const [a, b] = [left[i], right[j]];
    if (a === undefined || i >= left.length) result.push(right[j++] as T);
    else if (b === undefined || j >= right.length) result.push(left[i++] as T);
    else {
      const [p, q] = [placeOf(a), placeOf(b)];
      if (p >= 0 && q >= 0 && p < q) result.push(left[i++] as T);
      else result.push(right[j++] as T);
    }
  }
  return result;
}
