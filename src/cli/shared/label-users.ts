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
  type ObjectType,
  overridingLabel,
  pluginPolicyTypes,
  revisionKey,
} from '../../core/workload/index.ts';
import type { ApiServer } from '../../ports/cluster.ts';
import { ofControlPlanes } from './control-planes.ts';
import { listIfServed, type Named, noneIfForbidden } from './list-objects.ts';

const configMapType = ['v1', 'ConfigMap', 'configmaps'] as const;
const policyType = ['networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'] as const;
const gatewayType = ['gateway.networking.k8s.io/v1', 'Gateway', 'gateways'] as const;

/** Reads nothing if none of the namespaces has a label that could change. */
export async function readLabelUsers(cluster: ApiServer, namespaces: AdoptionFacts['namespaces']) {
  const isNeeded = namespaces.some(({ labels }) => overridingLabel(labels) !== undefined);
  const read = async (path: string) =>
    isNeeded ? ((await listIfServed<JsonObject & Named>(cluster, path)) ?? []) : [];
  const [configMaps, policies, gateways, deployments] = await Promise.all([
    read(`/api/v1/configmaps?labelSelector=${encodeURIComponent(revisionKey)}`),
    isNeeded ? readPolicySelections(cluster) : [],
    read(listPath(gatewayType)),
    read(`/apis/apps/v1/deployments?labelSelector=${encodeURIComponent(managedGatewayKey)}`),
  ]);
  return {
    selections: [
      ...(await ofControlPlanes(cluster, configMaps)).flatMap((each) => namespaceSelections(configMapType, each)),
      ...policies,
      ...gateways.flatMap((each) => namespaceSelections(gatewayType, each)),
    ],
    unlabelledGateways: unlabelledAmong(gateways, deployments),
    manualGateways: gateways.flatMap((each) => manualGatewayOf(each) ?? []),
  };
}

/** Skips the policies of network plugins that the account may not list. */
async function readPolicySelections(cluster: ApiServer) {
  const read = async (type: ObjectType) =>
    (await listIfServed(cluster, listPath(type), undefined, (each) => namespaceSelections(type, asObject(each)))) ?? [];
  const ofPlugins = [...pluginPolicyTypes, ...globalPolicyTypes].map((type) => read(type).catch(noneIfForbidden));
  return (await Promise.all([read(policyType), ...ofPlugins])).flat(2);
}

/** Those of the whole cluster, or of one namespace. */
export async function readManualGateways(cluster: ApiServer, namespace?: string): Promise<readonly ManualGateway[]> {
  const path = listPath(gatewayType, namespace);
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
