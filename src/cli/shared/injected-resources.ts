// The resources that the injector gave a container, without the defaults of a LimitRange.
import { type JsonObject, objectAt, textAt } from '../../core/std/json.ts';

/** The API server lists the defaults in this annotation: "LimitRanger plugin set: cpu, memory limit for init container a; …". */
const limitRangerKey = 'kubernetes.io/limit-ranger';

/** @param metadata the metadata of the container's pod */
export function injectedResources(container: JsonObject, metadata: JsonObject): JsonObject {
  const added = textAt(objectAt(metadata, 'annotations'), limitRangerKey) ?? '';
  const lists = [...added.matchAll(/(?<=[:;] )([^:;]+) (request|limit) for (?:init )?container ([^;]+)/g)];
  const own = (kind: 'request' | 'limit') => {
    const [, names = ''] = lists.find((each) => each[2] === kind && each[3] === container['name']) ?? [];
    const all = Object.entries(objectAt(objectAt(container, 'resources'), `${kind}s`));
    return Object.fromEntries(all.filter(([name]) => !names.split(', ').includes(name)));
  };
  return { requests: own('request'), limits: own('limit') };
}
