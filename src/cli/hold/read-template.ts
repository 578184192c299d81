// Reads the pod template of a controller, because a running pod does not show what its template had.
import { watchedTypes } from '../../core/rollout/reach/index.ts';
import { asObject, valueAt } from '../../core/std/json.ts';
import { kindTable, listPath, type ownerOf, type Reader, templatePath } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { sendRequest } from '../shared/send-request.ts';

/** The controller, and a reader of its template. Undefined if it has an unknown kind, or cannot be read. */
export async function readTemplate(cluster: ApiServer, owner: ReturnType<typeof ownerOf>, namespace: string) {
  const type = watchedTypes.find(({ kind }) => kind === owner?.kind);
  if (type === undefined) return undefined;
  const { group, version, kind, plural } = type;
  const apiVersion = group === '' ? version : `${group}/${version}`;
  const path = `${listPath([apiVersion, kind, plural], namespace)}/${encodeURIComponent(owner?.name ?? '')}`;
  const { status, body } = await sendRequest(cluster, { method: 'GET', path });
  const [controller, template] = [asObject(body), templatePath(kindTable([]), { apiVersion, kind }) ?? []];
  const at: Reader = (keys) => valueAt(controller, [...template, ...keys]);
  return status === 200 ? { controller, at } : undefined;
}
