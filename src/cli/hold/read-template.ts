// Reads the template of a pod's controller, because a running pod does not show what its template had.
import { watchedTypes } from '../../core/rollout/reach/index.ts';
import type { Pod } from '../../core/sidecar/handover/index.ts';
import { asObject, valueAt } from '../../core/std/json.ts';
import { ownerOf, type Reader } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';

/** The controller, and a reader of its template. Undefined if the pod has no controller of a known kind. */
export async function readTemplate(cluster: ApiServer, pod: Pod, namespace: string) {
  const owner = ownerOf(pod);
  const type = watchedTypes.find(({ kind }) => kind === owner?.kind);
  if (type === undefined) return undefined;
  const root = type.group === '' ? '/api' : `/apis/${type.group}`;
  const path = `${root}/${type.version}/namespaces/${namespace}/${type.plural}/${encodeURIComponent(owner?.name ?? '')}`;
  const controller = asObject((await cluster.send({ method: 'GET', path })).body);
  const at: Reader = (keys) => valueAt(controller, ['spec', 'template', ...keys]);
  return { controller, at };
}
