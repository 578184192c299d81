// An API server that answers each list with all objects of its resource.
import type { ApiServer } from '../../../ports/cluster.ts';

/** @param objects by the plural of their resource */
export function listServer(objects: Readonly<Record<string, readonly object[]>>): ApiServer {
  const itemsAt = (path: string) => objects[/\/(\w+)(?:\?|$)/.exec(path)?.[1] ?? ''] ?? [];
  return { send: ({ path }) => Promise.resolve({ status: 200, body: { items: itemsAt(path) } }) };
}
