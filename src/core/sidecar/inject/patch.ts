// Computes the difference of two JSON values as RFC 6902 operations, and applies such operations. In lists, the items
// that are equal at the start and at the end are matched first, so that an added item is one operation.
// Items with a name are moved, so that they keep the fields that the compared values lack.
import { InvariantError } from '../../std/errors.ts';
import { clone, isObject, type JsonObject, type JsonValue, nameOf, put, sameJson } from '../../std/json.ts';
import { escapeSegment, unescapeSegment } from '../../std/json-pointer.ts';

export type PatchOperation =
  | { readonly op: 'add' | 'replace'; readonly path: string; readonly value: JsonValue }
  | { readonly op: 'move'; readonly from: string; readonly path: string }
  | { readonly op: 'remove'; readonly path: string };

/** If the path is longer, the whole value is replaced, because each operation would repeat the path. */
const maxPathLength = 200;

/** The operations that change `from` to `to`. */
export function diff(from: JsonValue, to: JsonValue, path = ''): PatchOperation[] {
  if (from === to) return [];
  const isShort = path.length <= maxPathLength;
  if (isShort && isObject(from) && isObject(to)) return diffObjects(from, to, path);
  if (isShort && Array.isArray(from) && Array.isArray(to)) return diffLists(from, to, path);
  return sameJson(from, to) ? [] : [{ op: 'replace', path, value: to }];
}

function diffObjects(from: JsonObject, to: JsonObject, path: string): PatchOperation[] {
  const operations: PatchOperation[] = [];
  for (const key of Object.keys(from)) {
    if (!Object.hasOwn(to, key)) operations.push({ op: 'remove', path: `${path}/${escapeSegment(key)}` });
  }
  for (const key of Object.keys(to)) {
    const old = Object.hasOwn(from, key) ? from[key] : undefined;
    const value = to[key] ?? null;
    if (old === value) continue;
    const place = `${path}/${escapeSegment(key)}`;
    if (old === undefined) operations.push({ op: 'add', path: place, value });
    else operations.push(...diff(old, value, place));
  }
  return operations;
}

function diffLists(from: readonly JsonValue[], to: readonly JsonValue[], path: string): PatchOperation[] {
  const shorter = Math.min(from.length, to.length);
  let start = 0;
  while (start < shorter && sameItem(from[start], to[start])) start++;
  let end = 0;
  while (end < shorter - start && sameItem(from[from.length - 1 - end], to[to.length - 1 - end])) end++;
  const operations: PatchOperation[] = [];
  for (let i = 0; i < start; i++) operations.push(...diff(from[i] ?? null, to[i] ?? null, `${path}/${i}`));
  const tail: PatchOperation[] = [];
  const [oldEnd, newEnd] = [from.length - end, to.length - end];
  const [old, wanted] = [from.slice(start, oldEnd), to.slice(start, newEnd)];
  const pathOf = (index: number) => `${path}/${start + index}`;
  const isByName = old.length > 0 && old.every(isNamed) && wanted.every(isNamed);
  operations.push(...(isByName ? diffByName(old, wanted, pathOf) : diffByPosition(old, wanted, pathOf)));
  for (let i = 0; i < end; i++) {
    const [a, b] = [from[oldEnd + i] ?? null, to[newEnd + i] ?? null];
    tail.push(...diff(a, b, `${path}/${newEnd + i}`));
  }
  return [...operations, ...tail];
}

type PathOf = (index: number) => string;

function isNamed(item: JsonValue): item is JsonObject {
  return isObject(item) && typeof item['name'] === 'string';
}

function diffByPosition(from: readonly JsonValue[], to: readonly JsonValue[], pathOf: PathOf): PatchOperation[] {
  const operations: PatchOperation[] = [];
  const common = Math.min(from.length, to.length);
  for (let i = 0; i < common; i++) operations.push(...diff(from[i] ?? null, to[i] ?? null, pathOf(i)));
  for (let i = from.length - 1; i >= common; i--) operations.push({ op: 'remove', path: pathOf(i) });
  for (let i = common; i < to.length; i++) operations.push({ op: 'add', path: pathOf(i), value: to[i] ?? null });
  return operations;
}

function diffByName(from: readonly JsonObject[], to: readonly JsonObject[], pathOf: PathOf): PatchOperation[] {
  const operations: PatchOperation[] = [];
  const unmatched = Map.groupBy(from, nameOf);
  const sources = to.map((item) => unmatched.get(nameOf(item))?.shift());
  const kept = new Set(sources);
  for (let i = from.length - 1; i >= 0; i--) if (!kept.has(from[i])) operations.push({ op: 'remove', path: pathOf(i) });
  // The items that follow those which are already in their place.
  const rest = from.filter((item) => kept.has(item));
  for (const [i, value] of to.entries()) {
    const source = sources[i];
    if (source === undefined) {
      operations.push({ op: 'add', path: pathOf(i), value });
      continue;
    }
    const distance = rest.indexOf(source);
    rest.splice(distance, 1);
    if (distance > 0) operations.push({ op: 'move', from: pathOf(i + distance), path: pathOf(i) });
    operations.push(...diff(source, value, pathOf(i)));
  }
  return operations;
}

/** Items with the same name are treated as one item that has changed. */
function sameItem(a: JsonValue | undefined, b: JsonValue | undefined): boolean {
  if (isObject(a) && isObject(b) && typeof a['name'] === 'string') return a['name'] === b['name'];
  return sameJson(a, b);
}

/**
 * Applies operations to a value in place and returns it. The values of the operations are copied. A `move` must stay within one list.
 * @throws InvariantError if a path does not exist
 */
export function applyPatch(target: JsonValue, operations: readonly PatchOperation[]): JsonValue {
  let root = target;
  for (const operation of operations) {
    if (operation.path === '') {
      if ('value' in operation) root = clone(operation.value);
      continue;
    }
    const tokens = operation.path.slice(1).split('/').map(unescapeSegment);
    const last = tokens.pop() ?? '';
    let parent: JsonValue | undefined = root;
    for (const token of tokens) parent = childOf(parent, token);
    applyOne(parent, last, operation);
  }
  return root;
}

function childOf(parent: JsonValue | undefined, token: string): JsonValue | undefined {
  if (Array.isArray(parent)) return parent[Number(token)];
  return isObject(parent) && Object.hasOwn(parent, token) ? parent[token] : undefined;
}

function applyOne(parent: JsonValue | undefined, key: string, operation: PatchOperation): void {
  if (Array.isArray(parent)) {
    const at = key === '-' ? parent.length : Number(key);
    if (operation.op === 'add') parent.splice(at, 0, clone(operation.value));
    else if (operation.op === 'move')
      parent.splice(at, 0, ...parent.splice(Number(operation.from.split('/').at(-1)), 1));
    else if (operation.op === 'replace') parent[at] = clone(operation.value);
    else parent.splice(at, 1);
  } else if (isObject(parent) && operation.op !== 'move') {
    if (operation.op === 'remove') delete parent[key];
    else put(parent, key, clone(operation.value));
  } else throw new InvariantError(`a patch to ${operation.path}, which has no parent`);
}
