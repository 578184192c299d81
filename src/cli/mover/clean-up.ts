// Finishes interrupted moves whose pods have ended or gone: restores their Services, and deletes pods that have no owner any more.
import { type ReplaceDependencies, replacePod } from '../../apps/mover/replace-pod.ts';
import { RestartGate } from '../../apps/mover/restart-gate.ts';
import type { IndexedObject } from '../../core/progress/moves/index.ts';
import { publishedForKey } from '../../core/sidecar/handover/index.ts';
import { replacedKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { list, metadataOnly } from '../shared/list-objects.ts';

const endedPods = `/api/v1/pods?fieldSelector=${encodeURIComponent('status.phase!=Pending,status.phase!=Running')}`;

export async function cleanUp(context: ReplaceDependencies): Promise<void> {
  const { cluster, nowMs } = context;
  const services = await annotated(cluster, '/api/v1/services', publishedForKey);
  for (const namespace of new Set(services.map((each) => each.namespace)))
    await new RestartGate(cluster, namespace, nowMs).restoreAll();
  for (const pod of await annotated(cluster, endedPods, replacedKey))
    await replacePod(context, { ...pod, to: undefined });
}

async function annotated(cluster: ApiServer, path: string, key: string): Promise<readonly IndexedObject['metadata'][]> {
  const found = await list(cluster, path, metadataOnly, (object) => {
    const { metadata } = object as IndexedObject;
    return metadata.annotations?.[key] === undefined ? [] : [metadata];
  });
  return found.flat();
}
