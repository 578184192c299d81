// Lists the objects of some types, and returns their selectors by revision.
import { keptCopies } from '../../apps/mover/kept-copies.ts';
import { leanSelectingOf } from '../../core/admission/injectors/index.ts';
import { asObject, objectAt, textAt } from '../../core/std/json.ts';
import { keptBytes } from '../../core/std/kept-bytes.ts';
import { listPath, type ObjectType, type Selecting } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { leanMetadata } from './lean-metadata.ts';
import { isForbidden, listIfServed } from './list-objects.ts';
import { sendRequest } from './send-request.ts';

/** Gets each type that the cluster serves and the account may not list. Without it, such a type is an error. */
export type OnForbidden = (type: ObjectType) => void;

export interface ListOptions {
  readonly namespace?: string;
  readonly query?: string;
  readonly onForbidden?: OnForbidden | undefined;
}

export async function listSelectors(
  cluster: ApiServer,
  types: readonly ObjectType[],
  { namespace, query = '', onForbidden }: ListOptions,
): Promise<readonly Selecting[]> {
  const lists = types.map(async (type) => {
    const [apiVersion, kind] = type;
    const path = listPath(type, namespace) + query;
    const keep = (item: unknown): readonly Selecting[] => {
      const metadata = leanMetadata(objectAt(asObject(item), 'metadata'));
      const all = leanSelectingOf({ ...asObject(item), apiVersion, kind, metadata });
      return namespace === undefined ? all : limited(all, namespace, item);
    };
    try {
      return ((await listIfServed(cluster, path, undefined, keep)) ?? []).flat();
    } catch (error) {
      if (!isForbidden(error)) throw error;
      if (await isUnserved(cluster, type)) return [];
      if (onForbidden === undefined) throw error;
      onForbidden(type);
      return [];
    }
  });
  return (await Promise.all(lists)).flat();
}

/** Each move keeps the selectors of its namespace. Lists of all namespaces have no limit, because one tenant would make them fail for everyone. */
function limited(all: readonly Selecting[], namespace: string, item: unknown): readonly Selecting[] {
  const uid = textAt(objectAt(asObject(item), 'metadata'), 'uid');
  return all.map((each, i) => keptCopies.keep(each, { namespace, uid: uid && `${uid}/${i}`, bytes: keptBytes(each) }));
}

/** RBAC also forbids types that the cluster does not serve. By default, every account may read which ones it serves. */
async function isUnserved(cluster: ApiServer, type: ObjectType): Promise<boolean> {
  const [, , plural] = type;
  const path = listPath(type).slice(0, -`/${plural}`.length);
  const { status, body } = await sendRequest(cluster, { method: 'GET', path });
  if (status !== 200) return status === 404;
  const { resources } = asObject(body);
  return Array.isArray(resources) && !resources.some((each) => asObject(each)['name'] === plural);
}
