// The types of objects that select pods by their labels.

export type ObjectType = readonly [apiVersion: string, kind: string, plural: string];

export const selectingTypes: readonly ObjectType[] = [
  ['v1', 'Service', 'services'],
  ['policy/v1', 'PodDisruptionBudget', 'poddisruptionbudgets'],
  ['networking.k8s.io/v1', 'NetworkPolicy', 'networkpolicies'],
];

/** The policies of network plugins, in a namespace. */
export const pluginPolicyTypes: readonly ObjectType[] = [
  ['cilium.io/v2', 'CiliumNetworkPolicy', 'ciliumnetworkpolicies'],
  ['crd.projectcalico.org/v1', 'NetworkPolicy', 'networkpolicies'],
];

/** Network policies without a namespace. */
export const globalPolicyTypes: readonly ObjectType[] = [
  ['cilium.io/v2', 'CiliumClusterwideNetworkPolicy', 'ciliumclusterwidenetworkpolicies'],
  ['crd.projectcalico.org/v1', 'GlobalNetworkPolicy', 'globalnetworkpolicies'],
  ['policy.networking.k8s.io/v1alpha1', 'AdminNetworkPolicy', 'adminnetworkpolicies'],
  ['policy.networking.k8s.io/v1alpha1', 'BaselineAdminNetworkPolicy', 'baselineadminnetworkpolicies'],
  ['policy.networking.k8s.io/v1alpha2', 'ClusterNetworkPolicy', 'clusternetworkpolicies'],
];

/** Types of Istio with selectors, or with versions of proxies. */
export const configuringTypes: readonly ObjectType[] = [
  ['networking.istio.io/v1beta1', 'DestinationRule', 'destinationrules'],
  ['networking.istio.io/v1beta1', 'VirtualService', 'virtualservices'],
  ['networking.istio.io/v1beta1', 'ServiceEntry', 'serviceentries'],
  ['networking.istio.io/v1beta1', 'Gateway', 'gateways'],
  ['networking.istio.io/v1alpha3', 'EnvoyFilter', 'envoyfilters'],
  ['networking.istio.io/v1beta1', 'Sidecar', 'sidecars'],
  ['networking.istio.io/v1beta1', 'ProxyConfig', 'proxyconfigs'],
  ['extensions.istio.io/v1alpha1', 'WasmPlugin', 'wasmplugins'],
  ['extensions.istio.io/v1alpha1', 'TrafficExtension', 'trafficextensions'],
  ['telemetry.istio.io/v1alpha1', 'Telemetry', 'telemetries'],
  ['security.istio.io/v1beta1', 'AuthorizationPolicy', 'authorizationpolicies'],
  ['security.istio.io/v1beta1', 'PeerAuthentication', 'peerauthentications'],
  ['security.istio.io/v1beta1', 'RequestAuthentication', 'requestauthentications'],
];

/** Without a namespace: the objects of all namespaces. */
export function listPath([apiVersion, , plural]: ObjectType, namespace?: string): string {
  const place = namespace === undefined ? '' : `namespaces/${namespace}/`;
  return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/${place}${plural}`;
}
