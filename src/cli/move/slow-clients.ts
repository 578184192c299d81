// During a drain, Envoy closes a connection after its response, and drops the rest if it cannot write for `delayed_close_timeout` (1 s).
// Only an EnvoyFilter can change that.
import { skipIfTransient } from '../../apps/shared/skipped-check.ts';
import type { Problem } from '../../core/std/errors.ts';
import { asObject, objectAt } from '../../core/std/json.ts';
import { listPath } from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { readControlPlanes } from '../shared/control-planes.ts';
import { isForbidden, listIfServed } from '../shared/list-objects.ts';

const warning: Problem = {
  code: 'downloads-cut',
  severity: 'warning',
  message:
    'no EnvoyFilter sets delayed_close_timeout, so a move can cut downloads of several MB if their clients read 1 MB/s or less',
  hint: 'if your services have such clients, see docs/how-to/protect-long-requests.md first',
};

/** The function warns once, of the first namespace without such a filter. It does not check which pods a filter of that namespace selects. */
export function newSlowClientsReader(cluster: ApiServer): (namespace: string) => Promise<readonly Problem[]> {
  let hasWarned = false;
  let ofMesh: Promise<boolean> | undefined;
  const read = async (namespace: string): Promise<readonly Problem[]> => {
    ofMesh ??= readControlPlanes(cluster).then(({ roots }) => hasFilter(cluster, roots, isForAll));
    if (hasWarned || (await ofMesh) || (await hasFilter(cluster, [namespace], setsTimeout))) return [];
    hasWarned = true;
    return [{ ...warning, path: namespace }];
  };
  return (namespace) => read(namespace).catch(skipIfTransient);
}

async function hasFilter(
  cluster: ApiServer,
  namespaces: readonly string[],
  counts: (filter: unknown) => boolean,
): Promise<boolean> {
  const lists = namespaces.map((namespace) => {
    const path = listPath(['networking.istio.io/v1alpha3', 'EnvoyFilter', 'envoyfilters'], namespace);
    return listIfServed(cluster, path, undefined, counts).catch(mayExistIfForbidden);
  });
  return (await Promise.all(lists)).flat().includes(true);
}

function mayExistIfForbidden(error: unknown): readonly boolean[] {
  if (isForbidden(error)) return [true];
  throw error;
}

/** A filter with a selector in the root namespace is usually meant for a gateway. */
function isForAll(filter: unknown): boolean {
  const spec = objectAt(asObject(filter), 'spec');
  return setsTimeout(filter) && !('workloadSelector' in spec || 'targetRefs' in spec);
}

function setsTimeout(filter: unknown): boolean {
  return /"delayed_?close_?timeout":/i.test(JSON.stringify(filter));
}
