// The types of objects that istiod ignores if their own label names another revision.
import type { ObjectType } from '../../core/workload/index.ts';

export const workloadGroups: ObjectType = ['networking.istio.io/v1beta1', 'WorkloadGroup', 'workloadgroups'];

/** Only objects with this label are read. */
export const boundKinds: readonly ObjectType[] = [
  ['gateway.networking.k8s.io/v1', 'HTTPRoute', 'httproutes'],
  ['gateway.networking.k8s.io/v1', 'GRPCRoute', 'grpcroutes'],
  ['networking.istio.io/v1beta1', 'WorkloadEntry', 'workloadentries'],
  workloadGroups,
  ['gateway.networking.k8s.io/v1beta1', 'ReferenceGrant', 'referencegrants'],
  ['gateway.networking.k8s.io/v1', 'BackendTLSPolicy', 'backendtlspolicies'],
  ['gateway.networking.k8s.io/v1alpha3', 'BackendTLSPolicy', 'backendtlspolicies'],
  ['gateway.networking.k8s.io/v1', 'ListenerSet', 'listenersets'],
  ['gateway.networking.x-k8s.io/v1alpha1', 'XListenerSet', 'xlistenersets'],
  ['gateway.networking.x-k8s.io/v1alpha1', 'XBackendTrafficPolicy', 'xbackendtrafficpolicies'],
  ['inference.networking.k8s.io/v1', 'InferencePool', 'inferencepools'],
  // Depending on its release, the Gateway API serves one of these versions or both.
  ...['v1', 'v1alpha2'].flatMap((version): readonly ObjectType[] => [
    [`gateway.networking.k8s.io/${version}`, 'TCPRoute', 'tcproutes'],
    [`gateway.networking.k8s.io/${version}`, 'TLSRoute', 'tlsroutes'],
  ]),
];
