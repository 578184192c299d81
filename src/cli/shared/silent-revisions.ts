// Finds the revisions that are installed, but whose new pods are rejected or get a proxy without a control plane.
import { readEndpoints, type Service } from '../../apps/shared/service-endpoints.ts';
import { injectorsOf, savedSelectorsAnnotation } from '../../core/admission/injectors/index.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf } from './cluster-objects.ts';
import { noneIfForbidden } from './list-objects.ts';
import { withFailures } from './send-request.ts';

/**
 * Checks each injector for a ready pod, and after `take-over` also istiod. Empty if the account may not read that.
 * @param only the revision to check; without it, all are checked
 */
export async function readSilentRevisions(cluster: ApiServer, only?: string): Promise<readonly string[]> {
  const found = (await configurationsOf(cluster).catch(noneIfForbidden)).map(async (configuration) => {
    const { metadata, webhooks = [] } = configuration;
    const takenOver = metadata.annotations?.[savedSelectorsAnnotation] && metadata.labels?.[revisionKey];
    const revision = injectorsOf([configuration])[0]?.revision ?? takenOver;
    const service = webhooks[0]?.clientConfig?.service as Service | undefined;
    if (!revision || service === undefined || (only !== undefined && revision !== only)) return [];
    return (await readEndpoints(withFailures(cluster), service)).isSilent ? [revision] : [];
  });
  return (await Promise.all(found)).flat();
}
