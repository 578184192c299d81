// The steps of an injection share the unchanged parts of a pod, because copying and comparing them took a quarter of the time.
import { isObject, type JsonObject, objectAt, objectsAt } from '../../std/json.ts';

/**
 * Copies a canonical pod so that the members of these parts may be set or deleted: metadata, labels, annotations, spec, each
 * volume, each container and its `lifecycle`. Everything else is shared, and must be replaced instead of changed.
 */
export function editable(pod: JsonObject): JsonObject {
  const spec = { ...objectAt(pod, 'spec') };
  for (const list of ['containers', 'initContainers', 'volumes'])
    if (list in spec) spec[list] = objectsAt(spec, list).map((item) => copyWith(item, ['lifecycle']));
  return { ...pod, metadata: copyWith(objectAt(pod, 'metadata'), ['labels', 'annotations']), spec };
}

function copyWith(object: JsonObject, keys: readonly string[]): JsonObject {
  const copy = { ...object };
  for (const key of keys) {
    const member = copy[key];
    if (isObject(member)) copy[key] = { ...member };
  }
  return copy;
}
