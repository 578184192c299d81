// Supports patches that add an empty map or list and then fill it. Each operation reads the original manifest, so these must become one.
import { sameValue, type Value } from '../../formats/manifest/index.ts';
import { pointerSegments } from '../../std/json-pointer.ts';
import type { PatchOperation } from './mutator.ts';

/** Puts the members that a patch adds into the empty map or list that it has added before. */
export function foldMembers(patch: readonly PatchOperation[]): readonly PatchOperation[] {
  const parents = new Map<string, Value[] | Record<string, Value>>();
  return patch.flatMap((operation): PatchOperation | [] => {
    if (operation.op !== 'add') return operation;
    const { path, value } = operation;
    const empty = sameValue(value, []) ? [] : sameValue(value, {}) ? {} : undefined;
    if (empty !== undefined) parents.set(path, empty);
    const [parent, key = ''] = [parents.get(path.slice(0, path.lastIndexOf('/'))), pointerSegments(path).at(-1)];
    if (parent === undefined) return empty === undefined ? operation : { ...operation, value: empty };
    if (Array.isArray(parent)) parent.splice(key === '-' ? parent.length : Number(key), 0, empty ?? value);
    else parent[key] = empty ?? value;
    return [];
  });
}
