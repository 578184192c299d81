// Finishes interrupted moves whose pods have ended or gone: restores their Services, and deletes pods without an owner.
import { type ReplaceDependencies, replacePod } from '../../apps/mover/replace-pod.ts';
import { RestartGate } from '../../apps/mover/restart-gate.ts';
import type { IndexedObject } from '../../core/progress/moves/index.ts';
import { publishedForKey } from '../../core/sidecar/handover/index.ts';
import { replacedKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly } from '../shared/list-objects.ts';

const endedPods = `/api/v1/pods?fieldSelector=${encodeURIComponent('status.phase!=Pending,status.phase!=Running')}`;

/** @throws the first error, after it has tried all namespaces */
export async function cleanUp({ cluster, nowMs }: ReplaceDependencies): Promise<void> {
  const errors: unknown[] = [];
  const keep = (error: unknown) => errors.push(error);
  const services = await annotated(cluster, '/api/v1/services', publishedForKey);
  for (const namespace of new Set(services.map((each) => each.namespace)))
    await new RestartGate(cluster, namespace, nowMs).restoreAll().catch(keep);
  for (const pod of await annotated(cluster, endedPods, replacedKey)) {
    const sleep = () => Promise.reject(new Error(`the replacement of ${pod.namespace}/${pod.name} has to wait`));
    await replacePod({ cluster, nowMs, sleep }, { ...pod, to: undefined }).catch(keep);
  }
  if (errors.length > 0) throw errors[0];
}

async function annotated(cluster: ApiServer, path: string, key: string): Promise<readonly IndexedObject['metadata'][]> {
  const found = await list(cluster, path, metadataOnly, (object) => {
    const { namespace, name, uid, annotations } = (object as IndexedObject).metadata;
    return annotations?.[key] === undefined ? [] : [{ namespace, name, uid }];
  });
  return found.flat();
}
