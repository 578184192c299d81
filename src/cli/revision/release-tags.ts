// Reads the revision tags of Helm releases from the ConfigMap `values-REVISION`, in which newer charts of istiod record their values.
import type { ClusterState } from '../../core/progress/index.ts';
import { asList, asObject, type JsonObject, objectAt, textAt } from '../../core/std/json.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isForbidden, listIfServed } from '../shared/list-objects.ts';

/** Empty if the account may not list ConfigMaps. */
export async function readReleaseTags(cluster: ApiServer): Promise<NonNullable<ClusterState['releaseTags']>> {
  const path = `/api/v1/configmaps?labelSelector=${encodeURIComponent(revisionKey)}`;
  try {
    return (await listIfServed(cluster, path, undefined, (object) => tagsOf(asObject(object))))?.flat() ?? [];
  } catch (error) {
    if (isForbidden(error)) return [];
    throw error;
  }
}

function tagsOf(configMap: JsonObject) {
  const metadata = objectAt(configMap, 'metadata');
  const name = textAt(objectAt(metadata, 'annotations'), 'meta.helm.sh/release-name') ?? '';
  const namespace = textAt(metadata, 'namespace') ?? '';
  try {
    const { revisionTags } = asObject(JSON.parse(textAt(objectAt(configMap, 'data'), 'merged-values') ?? '{}'));
    return asList(revisionTags).flatMap((tag) => (typeof tag === 'string' ? { namespace, name, tag } : []));
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}
