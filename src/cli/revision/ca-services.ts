// Finds the revisions whose injector names a CA. That can be the istiod of another revision.
import type { ClusterState } from '../../core/progress/index.ts';
import { objectAt, textAt } from '../../core/std/json.ts';
import { revisionKey, settingsIn, validRevisionName } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readMeshConfigMaps } from '../shared/control-planes.ts';

/** What the account may not list is left out. */
export async function readCaServices(cluster: ApiServer): Promise<NonNullable<ClusterState['caServices']>> {
  return (await readMeshConfigMaps(cluster)).flatMap((configMap) => {
    const address = textAt(objectAt(settingsIn(configMap).values ?? {}, 'global'), 'caAddress') ?? '';
    const [service = ''] = address.split(/[.:]/, 1);
    const revision = textAt(objectAt(objectAt(configMap, 'metadata'), 'labels'), revisionKey) ?? '';
    return service === '' ? [] : { revision: validRevisionName(revision), service };
  });
}
