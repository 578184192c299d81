// Lists objects of one namespace, and keeps a small part of each. `KeptCopies` limits their memory.
import { isTooLong, pageLimits } from '../../core/admission/reflector/index.ts';
import { TransientError, UsageError } from '../../core/std/errors.ts';
import { type JsonObject, nameOf, objectAt, textAt } from '../../core/std/json.ts';
import { keptBytes } from '../../core/std/kept-bytes.ts';
import type { ApiServer, ClusterRequest, ClusterResponse } from '../../ports/cluster.ts';
import { Pager } from '../shared/pager.ts';
import { keptCopies } from './kept-copies.ts';
import { bodyOf } from './pod-client.ts';

interface List {
  readonly items?: readonly JsonObject[];
  readonly metadata?: { readonly continue?: string };
}

/** Returns what is needed of an object; undefined if nothing is. */
export type Keep<T> = (object: JsonObject) => T | undefined;

/** Many moves keep lists at the same time, so a few objects must not fill a list. */
const maxObjectKiB = 64;

/** Empty if the cluster does not serve the type. Throws as `sendTo` does. */
export async function listAt<T>(cluster: ApiServer, path: string, keep: Keep<T>): Promise<readonly T[]> {
  const request = { method: 'GET', path } as const;
  const objects: T[] = [];
  const [, namespace = ''] = /\/namespaces\/([^/]+)\//.exec(path) ?? [];
  // Returns the token of the next page. A page in a variable would stay in memory during the next request.
  const take = (response: ClusterResponse): string => {
    const { items, metadata } = (bodyOf(request, response) ?? {}) as List;
    for (const item of items ?? []) {
      const kept = keep(item);
      if (kept === undefined) continue;
      const own = objectAt(item, 'metadata');
      const bytes = checkedBytes(kept, `GET ${path}: ${nameOf(own)}`);
      objects.push(keptCopies.keep(kept, { namespace, uid: textAt(own, 'uid'), bytes }));
    }
    return metadata?.continue ?? '';
  };
  await readPages(cluster, request, take);
  return objects;
}

/** As `listAt`, but empty if the API server refuses the request. */
export async function listIfAllowed<T>(cluster: ApiServer, path: string, keep: Keep<T>): Promise<readonly T[]> {
  try {
    return await listAt(cluster, path, keep);
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

function checkedBytes(kept: unknown, title: string): number {
  const bytes = keptBytes(kept);
  if (bytes > maxObjectKiB * 2 ** 10) throw new TransientError(`${title} needs more than ${maxObjectKiB} KiB`);
  return bytes;
}

/** Most lists need only one request. */
async function readPages(cluster: ApiServer, request: ClusterRequest, take: (page: ClusterResponse) => string) {
  try {
    await cluster.send({ ...request, ...pageLimits(Number.POSITIVE_INFINITY) }).then(take);
  } catch (error) {
    if (!isTooLong(error)) throw error;
    const pager = new Pager((each) => cluster.send(each), request);
    let token = '';
    do token = await pager.read(token).then(take);
    while (token !== '');
  }
}
