// Lists of Kubernetes objects. The API server omits the kind of the items of a typed list, such as `PodList`.
import { isObject, type JsonObject, type JsonValue, textAt } from '../../std/json.ts';

/** The items, each with its kind. Undefined if the object is not a list. */
export function listItems(object: JsonObject): readonly JsonValue[] | undefined {
  const { items, apiVersion = null } = object;
  const listKind = textAt(object, 'kind');
  if (!isListKind(listKind) || !Array.isArray(items)) return undefined;
  const kind = itemKind(listKind);
  if (kind === undefined) return items;
  return items.map((item) =>
    isObject(item) ? { ...item, apiVersion: item['apiVersion'] ?? apiVersion, kind: item['kind'] ?? kind } : item,
  );
}

export function isListKind(kind: string | undefined): kind is string {
  return kind?.endsWith('List') === true;
}

/** Undefined if the list can have items of any kind. */
export function itemKind(listKind: string): string | undefined {
  return listKind === 'List' || listKind === 'ResourceList' ? undefined : listKind.slice(0, -'List'.length);
}
