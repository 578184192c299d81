// Lists whole objects of one namespace. If they are too large, only the moves of that namespace fail.
import { isTooLong, maxPageBytes } from '../../core/admission/reflector/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import type { Cluster, ClusterRequest } from '../../ports/cluster.ts';
import { Pager } from '../shared/pager.ts';
import { bodyOf, sendTo } from './pod-client.ts';

interface List<T> {
  readonly items?: readonly T[];
  readonly metadata?: { readonly continue?: string };
}

/** Without their managedFields, this is enough for several thousand pods. */
const maxListMiB = 64;

/** Empty if the cluster does not serve the type. Throws as `sendTo` does. */
export async function listAt<T>(cluster: Cluster, path: string): Promise<readonly T[]> {
  const request = { method: 'GET', path } as const;
  try {
    return (await sendTo<List<T>>(cluster, { ...request, maxBytes: maxPageBytes }))?.items ?? [];
  } catch (error) {
    if (!isTooLong(error)) throw error;
    return (await listInPages(cluster, request)) as readonly T[];
  }
}

async function listInPages(cluster: Cluster, request: ClusterRequest): Promise<readonly unknown[]> {
  const pager = new Pager((each) => cluster.send(each), request);
  const objects: JsonObject[] = [];
  let [token, length] = ['', 0];
  do {
    const { items = [], metadata } = (bodyOf(request, await pager.read(token)) ?? {}) as List<JsonObject>;
    for (const item of items) delete asObject(item['metadata'])['managedFields'];
    length += JSON.stringify(items).length;
    if (length > maxListMiB * 2 ** 20)
      throw new TransientError(`GET ${request.path}: the objects have more than ${maxListMiB} MiB`);
    objects.push(...items);
    token = metadata?.continue ?? '';
  } while (token !== '');
  return objects;
}
