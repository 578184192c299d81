// Reads the objects that depend on the labels of namespaces, other than injectors.
import type { AdoptionFacts } from '../../core/admission/adoption/index.ts';
import { asObject, type JsonObject } from '../../core/std/json.ts';
import {
  gatewayNameKey,
  globalPolicyTypes,
  isIstioGateway,
  listPath,
  type ManualGateway,
  managedGatewayKey,
  manualGatewayOf,
  namespaceSelections,
  overridingLabel,
  pluginPolicyTypes,
  pluginSelections,
  revisionKey,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { listOfControlPlanes } from './control-planes.ts';
import { listIfServed, metadataOnly, type Named, noneIfForbidden } from './list-objects.ts';

const gatewayApi = '/apis/gateway.networking.k8s.io/v1';
const gatewaysPath = `${gatewayApi}/gateways`;
const labelled = (path: string, key: string): string => `${path}?labelSelector=${encodeURIComponent(key)}`;

/**
 * Reads nothing if none of the namespaces has a label that could change.
 * @param onError may return a list instead of one that has failed
 */
export async function readLabelUsers(
  cluster: ApiServer,
  namespaces: AdoptionFacts['namespaces'],
  onError?: typeof noneIfForbidden,
) {
  if (!namespaces.some(isOverriding)) return { selections: [], unlabelledGateways: [], manualGateways: [] };
  const read = async <T>(list: Promise<readonly T[] | undefined>) => (await list.catch(onError)) ?? [];
  const [configMaps, policies, gateways, deployments] = await Promise.all([
    read(listOfControlPlanes<JsonObject & Named>(cluster, labelled('/api/v1/configmaps', revisionKey))),
    read(listIfServed(cluster, '/apis/networking.k8s.io/v1/networkpolicies', undefined, selectionsOf)),
    read(listIfServed<JsonObject & Named>(cluster, gatewaysPath)),
    read(listIfServed<Named>(cluster, labelled('/apis/apps/v1/deployments', managedGatewayKey), metadataOnly)),
  ]);
  return {
    selections: [
      ...namespaceSelections('ConfigMap', configMaps),
      ...policies.flat(),
      ...namespaceSelections('Gateway', gateways),
      ...(await readPluginSelections(cluster)),
    ],
    unlabelledGateways: unlabelledAmong(gateways, deployments),
    manualGateways: gateways.flatMap((each) => manualGatewayOf(each) ?? []),
  };
}

const isOverriding = ({ labels }: AdoptionFacts['namespaces'][number]) => overridingLabel(labels) !== undefined;
const selectionsOf = (policy: unknown) => namespaceSelections('NetworkPolicy', [asObject(policy)]);

/** Skips the types that the account may not list. */
async function readPluginSelections(cluster: ApiServer) {
  const lists = [...pluginPolicyTypes, ...globalPolicyTypes].map(async (type) => {
    const keep = (each: unknown) => pluginSelections(type, asObject(each));
    return (await listIfServed(cluster, listPath(type), undefined, keep).catch(noneIfForbidden)) ?? [];
  });
  return (await Promise.all(lists)).flat(2);
}

/** Those of the whole cluster, or of one namespace. */
export async function readManualGateways(cluster: ApiServer, namespace?: string): Promise<readonly ManualGateway[]> {
  const path = namespace === undefined ? gatewaysPath : `${gatewayApi}/namespaces/${namespace}/gateways`;
  const found = await listIfServed(cluster, path, undefined, (each) => manualGatewayOf(each as JsonObject) ?? []);
  return found?.flat() ?? [];
}

/** A GatewayClass of istiod can have any name. The Deployment that istiod has created for a Gateway shows that. */
function unlabelledAmong(gateways: readonly (JsonObject & Named)[], deployments: readonly Named[]): readonly string[] {
  const managed = new Set(
    deployments.flatMap(({ metadata: { namespace, labels = {} } }) =>
      managedGatewayKey in labels ? `${namespace}/Gateway/${labels[gatewayNameKey]}` : [],
    ),
  );
  return gateways.flatMap((each) => {
    const key = `${each.metadata.namespace}/Gateway/${each.metadata.name}`;
    return (isIstioGateway(each) || managed.has(key)) && each.metadata.labels?.[revisionKey] === undefined ? key : [];
  });
}
