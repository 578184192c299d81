// Reads the objects of a cluster that may depend on the revision of pods: those that select pods by labels, and Istio's configuration.
import type { Role } from '../../core/admission/install/index.ts';
import {
  configuringTypes,
  discoveryKind,
  globalPolicyTypes,
  type LabelChange,
  type ObjectType,
  pluginPolicyTypes,
  revisionKey,
  type Selecting,
  selectingTypes,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { boundKinds } from './bound-kinds.ts';
import { readControlPlanes } from './control-planes.ts';
import { type ListOptions, listSelectors, type OnForbidden } from './list-selectors.ts';

const typesOf = (...kinds: readonly string[]): readonly ObjectType[] =>
  [...selectingTypes, ...configuringTypes].filter(([, kind]) => kinds.includes(kind));

/** They lose a running pod whose label changes, and Krispr does not change the label of their new pods. */
const controllers = [
  ['v1', 'ReplicationController', 'replicationcontrollers'],
  ['apps/v1', 'ReplicaSet', 'replicasets'],
  ['apps/v1', 'StatefulSet', 'statefulsets'],
  ['apps/v1', 'DaemonSet', 'daemonsets'],
  ['batch/v1', 'Job', 'jobs'],
] as const;

/** Many accounts have no right to list these, so a missing right is never an error. */
const otherPolicies = [...pluginPolicyTypes, ...globalPolicyTypes];
const skip = (): void => {};
const exportedTypes = [...boundKinds, ...typesOf('ServiceEntry', 'PeerAuthentication')];
/** These can select pods of other namespaces. */
const peerTypes = [...typesOf('NetworkPolicy', 'Gateway', 'VirtualService', 'DestinationRule'), ...otherPolicies];
const localPolicies = [...typesOf('NetworkPolicy'), ...pluginPolicyTypes];
const labelled = `?labelSelector=${encodeURIComponent(revisionKey)}`;

/** The rights to read network policies and Istio's configuration, and to find its control planes. */
export function configurationRules(): Role['rules'] {
  const types = Map.groupBy(
    [...configuringTypes, ...boundKinds, ...otherPolicies],
    ([apiVersion]) => apiVersion.split('/')[0] ?? '',
  );
  const rules = Array.from(types, ([group, some]) => ({
    apiGroups: [group],
    resources: [...new Set(some.map(([, , plural]) => plural))],
    verbs: ['list'],
  }));
  return [
    ...rules,
    { apiGroups: ['admissionregistration.k8s.io'], resources: ['mutatingwebhookconfigurations'], verbs: ['list'] },
  ];
}

/** In all namespaces. */
export async function readSelecting(
  cluster: ApiServer,
  onForbidden?: OnForbidden,
  label?: LabelChange,
): Promise<readonly Selecting[]> {
  const [{ roots, discovery }, ...lists] = await Promise.all([
    readControlPlanes(cluster, label),
    listSelectors(cluster, selectingTypes, { onForbidden }),
    listSelectors(cluster, otherPolicies, { onForbidden: onForbidden ?? skip }),
    readConfiguration(cluster, { onForbidden }),
  ]);
  return withRoots(unique([...lists.flat(), ...discovery]), roots);
}

/**
 * Those that may concern pods of one namespace, including their controllers.
 * @param readShared may return an earlier result of `readMeshWide`
 */
export async function readSelectingFor(
  cluster: ApiServer,
  namespace: string,
  readShared = () => readMeshWide(cluster),
): Promise<readonly Selecting[]> {
  const [shared, ...own] = await Promise.all([
    readShared(),
    listSelectors(cluster, [...selectingTypes, ...controllers], { namespace }),
    listSelectors(cluster, pluginPolicyTypes, { namespace, onForbidden: skip }),
    readConfiguration(cluster, { namespace }),
  ]);
  return unique([...own.flat(), ...notReadAgain(shared, namespace)]);
}

/** As `readSelectingFor`, but it skips the types that the account may not list. */
export async function readReadableFor(cluster: ApiServer, namespace: string): Promise<readonly Selecting[]> {
  const options = { namespace, onForbidden: skip };
  const lists = [
    readMeshWide(cluster),
    listSelectors(cluster, [...selectingTypes, ...pluginPolicyTypes, ...controllers], options),
    readConfiguration(cluster, options),
  ];
  return unique((await Promise.all(lists)).flat());
}

/** Only Istio's configuration, for machines: their labels do not change with the revision. */
export async function readConfigurationFor(
  cluster: ApiServer,
  namespace: string,
  readShared: () => Promise<readonly Selecting[]>,
): Promise<readonly Selecting[]> {
  const [shared, own] = await Promise.all([readShared(), readConfiguration(cluster, { namespace })]);
  return unique([...own, ...notReadAgain(shared, namespace)]);
}

/** The objects of a namespace are read again for its own pods, except the ConfigMaps of control planes. */
function notReadAgain(shared: readonly Selecting[], namespace: string): readonly Selecting[] {
  return shared.filter((each) => each.namespace !== namespace || each.kind === discoveryKind);
}

export interface MeshWideOptions {
  /** Gets each root namespace whose configuration the account may not read. */
  readonly onUnread?: (root: string) => void;
  readonly isForMachines?: boolean;
  /** Reads only the root namespaces, for callers that apply `withoutForeign`. No tenant's objects can then delay the result. */
  readonly skipsTenants?: boolean;
}

/** Those that may concern pods of other namespaces than their own. An account for a few namespaces may not read them. */
export async function readMeshWide(cluster: ApiServer, options: MeshWideOptions = {}): Promise<readonly Selecting[]> {
  const { onUnread, isForMachines, skipsTenants = false } = options;
  const { roots, discovery } = await readControlPlanes(cluster, isForMachines === true ? 'kept' : 'replaced');
  // After any other error, a pod could lose a policy of the whole mesh unnoticed.
  const onForbidden = skip;
  const lists = [
    ...(skipsTenants
      ? roots.map((namespace) => listSelectors(cluster, localPolicies, { namespace, onForbidden }))
      : [
          listSelectors(cluster, exportedTypes, { query: labelled, onForbidden }),
          listSelectors(cluster, peerTypes, { onForbidden }),
        ]),
    ...roots.flatMap((namespace) => [
      listSelectors(cluster, configuringTypes, { namespace, onForbidden: () => onUnread?.(namespace) }),
      listSelectors(cluster, boundKinds, { namespace, query: labelled, onForbidden }),
    ]),
  ];
  return withRoots([...(await Promise.all(lists)).flat(), ...discovery], roots);
}

function withRoots(objects: readonly Selecting[], roots: readonly string[]): readonly Selecting[] {
  return objects.map((object) => ({ ...object, isInRoot: roots.includes(object.namespace ?? '') }));
}

function unique(objects: readonly Selecting[]): readonly Selecting[] {
  const keyOf = ({ namespace, kind, name, path }: Selecting): string => JSON.stringify([namespace, kind, name, path]);
  return [...new Map(objects.map((object) => [keyOf(object), object])).values()];
}

async function readConfiguration(cluster: ApiServer, options: ListOptions): Promise<readonly Selecting[]> {
  const lists = [
    listSelectors(cluster, configuringTypes, options),
    listSelectors(cluster, boundKinds, { ...options, query: labelled }),
  ];
  return (await Promise.all(lists)).flat();
}
