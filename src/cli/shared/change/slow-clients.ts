// Warns if no EnvoyFilter lets draining proxies finish their responses to slow clients.
import { skipIfTransient } from '../../../apps/shared/skipped-check.ts';
import {
  type DelayedClose,
  type DrainingListeners,
  delayedCloseOf,
  delaysClose,
} from '../../../core/sidecar/handover/index.ts';
import type { Problem } from '../../../core/std/errors.ts';
import { asObject } from '../../../core/std/json.ts';
import { listPath } from '../../../core/workload/index.ts';
import type { ApiServer } from '../../../ports/cluster.ts';
import { readControlPlanes } from '../control-planes.ts';
import { isForbidden, listIfServed } from '../list-objects.ts';

const warning: Problem = {
  code: 'downloads-cut',
  severity: 'warning',
  message:
    'no EnvoyFilter extends delayed_close_timeout for all listeners of the old and the new proxy, so a move can cut downloads of several MB if their clients read 1 MB/s or less',
  hint: 'if your services have such clients, see docs/how-to/protect-long-requests.md first',
};

type Reader = (namespace: string, listeners: readonly DrainingListeners[]) => Promise<readonly Problem[]>;

/** The function reads the filters of the whole mesh once. It does not check which pods a filter of a namespace selects. */
export function newSlowClientsReader(cluster: ApiServer): Reader {
  let ofMesh: readonly DelayedClose[] | undefined;
  const read: Reader = async (namespace, listeners) => {
    if (listeners.length === 0) return [];
    ofMesh ??= await readMeshFilters(cluster);
    const others = uncovered(listeners, ofMesh);
    if (others.length === 0 || uncovered(others, await readFilters(cluster, namespace)).length === 0) return [];
    return [{ ...warning, path: namespace }];
  };
  return (namespace, listeners) => read(namespace, listeners).catch(skipIfTransient);
}

function uncovered(
  listeners: readonly DrainingListeners[],
  filters: readonly DelayedClose[],
): readonly DrainingListeners[] {
  return listeners.filter((each) => !filters.some((filter) => delaysClose(filter, each)));
}

/** A filter with a selector is not for the whole mesh. */
async function readMeshFilters(cluster: ApiServer): Promise<readonly DelayedClose[]> {
  const { roots } = await readControlPlanes(cluster);
  const filters = await Promise.all(roots.map((root) => readFilters(cluster, root)));
  return filters.flat().filter(({ selectsPods }) => !selectsPods);
}

async function readFilters(cluster: ApiServer, namespace: string): Promise<readonly DelayedClose[]> {
  const path = listPath(['networking.istio.io/v1alpha3', 'EnvoyFilter', 'envoyfilters'], namespace);
  const read = (filter: unknown): DelayedClose => delayedCloseOf(asObject(filter));
  return (await listIfServed(cluster, path, undefined, read).catch(mayExistIfForbidden)) ?? [];
}

function mayExistIfForbidden(error: unknown): readonly DelayedClose[] {
  if (isForbidden(error)) return [{ revision: undefined, contexts: new Set(['ANY']), selectsPods: false }];
  throw error;
}
