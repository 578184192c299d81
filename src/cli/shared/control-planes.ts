// Finds the namespaces of a cluster's control planes, and reads their mesh configurations.
import { type Configuration, isIstioWebhook } from '../../core/admission/injectors/index.ts';
import type { JsonObject } from '../../core/std/json.ts';
import {
  controlPlaneNamespace,
  discoverySelectorsOf,
  type LabelChange,
  revisionKey,
  rootNamespaceOf,
  type Selecting,
  undiscovered,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { configurationsOf, namespacesOf } from './cluster-objects.ts';
import { listIfServed, type Named, noneIfForbidden } from './list-objects.ts';

interface ControlPlanes {
  /** Istio's root namespace is by default that of the control plane. */
  readonly roots: readonly string[];
  /** What pods lose with a revision that does not discover their namespace. */
  readonly discovery: readonly Selecting[];
}

/** What the account may not read is left out. */
export async function readControlPlanes(cluster: ApiServer, label?: LabelChange): Promise<ControlPlanes> {
  const own = await readOwnNamespaces(cluster);
  const configMaps = await readMeshConfigMaps(cluster, own);
  const isLimited = configMaps.some((each) => discoverySelectorsOf(each).length > 0);
  const namespaces = isLimited ? await namespacesOf(cluster).catch(noneIfForbidden) : [];
  return {
    roots: [...new Set([...own, ...configMaps.flatMap((each) => rootNamespaceOf(each) ?? [])])],
    discovery: undiscovered(configMaps, namespaces, label),
  };
}

/** The ConfigMaps with a revision label in the namespaces of control planes. Those that the account may not list are left out. */
export async function readMeshConfigMaps(
  cluster: ApiServer,
  known?: readonly string[],
): Promise<readonly JsonObject[]> {
  const namespaces = known ?? (await readOwnNamespaces(cluster));
  return (await Promise.all(namespaces.map((each) => readConfigMaps(cluster, each).catch(noneIfForbidden)))).flat();
}

/** Like `readMeshConfigMaps`. @throws TransientError if the account may not list some */
export async function readAllMeshConfigMaps(cluster: ApiServer): Promise<readonly JsonObject[]> {
  const namespaces = await readOwnNamespaces(cluster);
  return (await Promise.all(namespaces.map((each) => readConfigMaps(cluster, each)))).flat();
}

/** Webhooks show the namespaces of control planes, and tenants cannot create webhooks. */
async function readOwnNamespaces(cluster: ApiServer): Promise<readonly string[]> {
  const namespaces = (await configurationsOf(cluster).catch(noneIfForbidden))
    .flatMap(({ webhooks = [] }) => webhooks)
    .filter(({ name }) => isIstioWebhook(name))
    .flatMap(({ clientConfig }) => clientConfig?.service?.namespace ?? []);
  return [...new Set([controlPlaneNamespace, ...namespaces])];
}

async function readConfigMaps(cluster: ApiServer, namespace: string): Promise<readonly JsonObject[]> {
  const path = `/api/v1/namespaces/${namespace}/configmaps?labelSelector=${encodeURIComponent(revisionKey)}`;
  return (await listIfServed<JsonObject>(cluster, path)) ?? [];
}

/** Lists the objects in the namespaces of control planes. A tenant can give its own objects the same labels, so those are not kept. */
export async function listOfControlPlanes<T extends Named>(cluster: ApiServer, path: string): Promise<readonly T[]> {
  const others = new Set<string>();
  const listIn = async (namespaces: readonly string[]): Promise<readonly T[]> => {
    const found = await listIfServed(cluster, path, undefined, (object) => {
      const { namespace = '' } = (object as T).metadata;
      if (namespaces.includes(namespace)) return [object as T];
      others.add(namespace);
      return [];
    });
    return found?.flat() ?? [];
  };
  const usual = await listIn([controlPlaneNamespace]);
  const configurations = others.size === 0 ? [] : await configurationsOf(cluster).catch(noneIfForbidden);
  const more = [...others].filter((namespace) => configurations.some((one) => belongsTo(one, namespace)));
  return more.length === 0 ? usual : await listIn([controlPlaneNamespace, ...more]);
}

/** A webhook with a URL has no Service, but Istio's chart ends the name of its configuration with the namespace. */
function belongsTo({ metadata: { name }, webhooks = [] }: Configuration, namespace: string): boolean {
  if (name.startsWith('istio-sidecar-injector-') && name.endsWith(`-${namespace}`)) return true;
  return webhooks.some(({ clientConfig }) => clientConfig?.service?.namespace === namespace);
}
