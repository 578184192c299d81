// Decides whether a list already has the item that a patch appends.
import { sameValue, type Value } from '../../formats/manifest/index.ts';
import { isObject, valueAt } from '../../std/json.ts';
import type { PatchOperation } from './mutator.ts';

type Addition = PatchOperation & { readonly value: Value };

/** The fields that must be unique in the lists of a pod. Two mounts may have the same name. */
const keyFields = ['mountPath', 'name'];

/** `different`: the list has an item with the same key, but without some values of the new one. */
export function findItem(
  list: readonly Value[],
  operation: Addition,
  patch: readonly PatchOperation[],
): 'present' | 'different' | 'missing' {
  const { path, value } = operation;
  const items = /\/(?:args|command)\/-$/.test(path) ? wordsAround(operation, patch) : [value];
  if (list.some((_, at) => sameValue(list.slice(at, at + items.length), items))) return 'present';
  const key = keyFields.find((field) => valueAt(value, [field]) !== undefined);
  const namesakes = key === undefined ? [] : list.filter((item) => valueAt(item, [key]) === valueAt(value, [key]));
  if (namesakes.length === 0) return 'missing';
  return namesakes.some((item) => contains(item, value)) ? 'present' : 'different';
}

/** Other mutators may have added fields, such as the hook of the shutdown guard. */
function contains(item: Value | undefined, value: Value): boolean {
  if (!isObject(item) || !isObject(value)) return item !== undefined && sameValue(item, value);
  return Object.entries(value).every(([key, inner]) => contains(item[key] as Value | undefined, inner as Value));
}

/** The flag and the values that the patch appends with this operation. They count as one item. */
function wordsAround(operation: PatchOperation, patch: readonly PatchOperation[]): readonly Value[] {
  const added = patch.flatMap((each) => (each.op === 'add' && each.path === operation.path ? [each] : []));
  const words = added.map(({ value }) => value);
  const own = added.findIndex((each) => each === operation);
  const isFlag = (word: Value): boolean => typeof word === 'string' && word.startsWith('-');
  const end = words.findIndex((word, at) => at > own && isFlag(word));
  return words.slice(Math.max(0, words.slice(0, own + 1).findLastIndex(isFlag)), end === -1 ? undefined : end);
}
