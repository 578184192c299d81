// Finds the revisions that are installed, but whose new pods are rejected or get a proxy without a control plane.
import { readEndpoints, type Service } from '../../apps/shared/service-endpoints.ts';
import { injectorsOf, savedSelectorsAnnotation } from '../../core/admission/injectors/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import { revisionKey } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf } from './cluster-objects.ts';
import { noneIfForbidden } from './list-objects.ts';
import { withFailures } from './send-request.ts';

interface SilentRevisions {
  readonly silent: readonly string[];
  /** A warning about the revisions that the account may not check. */
  readonly problems: readonly Problem[];
}

/**
 * Checks each injector for a ready pod, and after `take-over` also istiod.
 * @param only the revision to check; without it, all are checked
 */
export async function readSilentRevisions(cluster: ApiServer, only?: string): Promise<SilentRevisions> {
  const reads = (await configurationsOf(cluster).catch(noneIfForbidden)).map(async (configuration) => {
    const { metadata, webhooks = [] } = configuration;
    const takenOver = metadata.annotations?.[savedSelectorsAnnotation] && metadata.labels?.[revisionKey];
    const revision = injectorsOf([configuration])[0]?.revision ?? takenOver;
    const service = webhooks[0]?.clientConfig?.service as Service | undefined;
    if (!revision || service === undefined || (only !== undefined && revision !== only)) return [];
    return [{ revision, ...(await readEndpoints(withFailures(cluster), service)) }];
  });
  const found = (await Promise.all(reads)).flat();
  const unchecked = new Set(found.flatMap(({ revision, isForbidden }) => (isForbidden === true ? revision : [])));
  return {
    silent: found.flatMap(({ revision, isSilent }) => (isSilent ? revision : [])),
    problems: unchecked.size === 0 ? [] : [uncheckedWarning([...unchecked])],
  };
}

function uncheckedWarning(revisions: readonly string[]): Problem {
  return {
    code: 'injector-unchecked',
    severity: 'warning',
    message: `it is not known whether the control plane of ${listNames(revisions)} runs; if it is down, new pods with its label are rejected`,
    hint: 'check it before you change a label, or use an account that can get Services and list EndpointSlices in its namespace',
  };
}
