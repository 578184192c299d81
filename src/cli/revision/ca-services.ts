// Finds the revisions whose injector names a CA. That can be the istiod of another revision.
import type { ClusterState } from '../../core/progress/index.ts';
import { type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { revisionKey, settingsIn, validRevisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readAllMeshConfigMaps } from '../shared/control-planes.ts';
import { unknownIfForbidden } from '../shared/list-objects.ts';

/** Undefined if the account may not list the ConfigMaps of a control plane. */
export async function readCaServices(cluster: ApiServer): Promise<ClusterState['caServices']> {
  return (await readAllMeshConfigMaps(cluster).catch(unknownIfForbidden))?.flatMap(caServiceOf);
}

function caServiceOf(configMap: JsonObject) {
  const address = textAt(objectAt(settingsIn(configMap).values ?? {}, 'global'), 'caAddress') ?? '';
  const [service = ''] = address.split(/[.:]/, 1);
  const revision = textAt(objectAt(objectAt(configMap, 'metadata'), 'labels'), revisionKey) ?? '';
  return service === '' ? [] : [{ revision: validRevisionName(revision), service }];
}
