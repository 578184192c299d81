// Reads the objects of a cluster that may depend on the revision of pods: those that select pods by labels, and Istio's configuration.
import type { SelectingObject } from '../../core/admission/injectors/index.ts';
import type { Role } from '../../core/admission/install/index.ts';
import {
  configuringTypes,
  controlPlaneNamespace,
  listPath,
  type ObjectType,
  revisionKey,
  selectingTypes,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { isForbidden, listIfServed } from './list-objects.ts';

/** Types whose own label limits them to a revision. Only objects with this label are read. */
const bound: readonly ObjectType[] = [
  ['networking.istio.io/v1beta1', 'VirtualService', 'virtualservices'],
  ['networking.istio.io/v1beta1', 'ServiceEntry', 'serviceentries'],
  ['gateway.networking.k8s.io/v1', 'HTTPRoute', 'httproutes'],
];

const labelled = `?labelSelector=${encodeURIComponent(revisionKey)}`;

/** The rights to read Istio's configuration. */
export function configurationRules(): Role['rules'] {
  const types = Map.groupBy([...configuringTypes, ...bound], ([apiVersion]) => apiVersion.split('/')[0] ?? '');
  return Array.from(types, ([group, some]) => ({
    apiGroups: [group],
    resources: some.map(([, , plural]) => plural),
    verbs: ['list'],
  }));
}

/** In all namespaces. */
export async function readSelecting(cluster: ApiServer): Promise<readonly SelectingObject[]> {
  const lists = await Promise.all([readTypes(cluster, selectingTypes), readConfiguration(cluster)]);
  return lists.flat();
}

/** Those that may concern pods of one namespace, which include objects of `controllers`. */
export async function readSelectingFor(
  cluster: ApiServer,
  namespace: string,
  controllers: readonly ObjectType[],
): Promise<readonly SelectingObject[]> {
  const lists = await Promise.all([
    readTypes(cluster, [...selectingTypes, ...controllers], { namespace }),
    readConfiguration(cluster, namespace),
    // An account for a few namespaces may not read these. Routes of all namespaces apply to a pod's own requests.
    readTypes(cluster, bound, { query: labelled }).catch(noneIfForbidden),
    readConfiguration(cluster, controlPlaneNamespace).catch(noneIfForbidden),
  ]);
  return lists.flat();
}

/** After any other error, a pod could lose a policy of the whole mesh unnoticed. */
function noneIfForbidden(error: unknown): readonly SelectingObject[] {
  if (isForbidden(error)) return [];
  throw error;
}

async function readConfiguration(cluster: ApiServer, namespace?: string): Promise<readonly SelectingObject[]> {
  const lists = [
    readTypes(cluster, configuringTypes, { namespace }),
    readTypes(cluster, bound, { namespace, query: labelled }),
  ];
  return (await Promise.all(lists)).flat();
}

async function readTypes(
  cluster: ApiServer,
  types: readonly ObjectType[],
  { namespace, query = '' }: { readonly namespace?: string | undefined; readonly query?: string } = {},
): Promise<readonly SelectingObject[]> {
  const lists = types.map(async (type) => {
    const [apiVersion, kind] = type;
    const path = listPath(type, namespace) + query;
    const found = (await listIfServed<SelectingObject>(cluster, path)) ?? [];
    return found.map((object) => ({ ...object, apiVersion, kind }));
  });
  return (await Promise.all(lists)).flat();
}
