// The service account that may move pods: its rights, the policy that limits them, and the policy that delays roll-outs.
import { accountWithRoles, type KubeObject, type Role } from '../../../core/admission/install/index.ts';
import { holdName } from '../../../core/rollout/hold/index.ts';
import { moverPolicy, rollOutPolicy } from '../../../core/sidecar/handover/index.ts';
import { configurationRules } from '../../shared/selecting-objects.ts';

export interface AccountOptions {
  readonly namespace: string;
  readonly istioNamespace: string;
  /** Images of proxies, or their beginnings. */
  readonly image: readonly string[];
}

const name = 'fairway-move';
const labels = { 'app.kubernetes.io/name': name, 'app.kubernetes.io/part-of': 'fairway' };

export function accountObjects({ namespace, istioNamespace, image: images }: AccountOptions): readonly KubeObject[] {
  const user = `system:serviceaccount:${namespace}:${name}`;
  const policy = moverPolicy({ name, user, images, labels });
  // The policy comes first, so that the account never has rights without it.
  return [
    ...policy,
    ...accountWithRoles({ name, namespace, labels }, [podsRole, meshRole(istioNamespace)]),
    ...rollOutPolicy(`${name}-roll-outs`, labels),
  ];
}

/** To see whether a revision discovers a namespace. The names of later revisions' ConfigMaps are not known yet. */
export function meshRole(namespace: string): Role {
  return { purpose: 'mesh', namespace, rules: [{ apiGroups: [''], resources: ['configmaps'], verbs: ['list'] }] };
}

export const podsRole: Role = {
  purpose: 'pods',
  rules: [
    { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list', 'create', 'patch'] },
    { apiGroups: [''], resources: ['pods/ephemeralcontainers'], verbs: ['patch'] },
    // Kubernetes 1.35 and newer also need `create` for a WebSocket.
    { apiGroups: [''], resources: ['pods/portforward'], verbs: ['get', 'create'] },
    { apiGroups: [''], resources: ['services'], verbs: ['get', 'list', 'patch'] },
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [holdName], verbs: ['list'] },
    // To restore a Service as soon as the control plane knows that its pod is ready, and to see whether a pod's CA runs.
    { apiGroups: ['discovery.k8s.io'], resources: ['endpointslices'], verbs: ['list'] },
    // To find the pods of a workload, and objects that select pods by their revision.
    { apiGroups: [''], resources: ['replicationcontrollers'], verbs: ['list'] },
    { apiGroups: ['apps'], resources: ['daemonsets', 'replicasets', 'statefulsets'], verbs: ['list'] },
    { apiGroups: ['batch'], resources: ['jobs'], verbs: ['list'] },
    { apiGroups: ['networking.k8s.io'], resources: ['networkpolicies'], verbs: ['list'] },
    { apiGroups: ['policy'], resources: ['poddisruptionbudgets'], verbs: ['list'] },
    // Their labels decide whether a revision discovers them, and which revision new pods get.
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get', 'list'] },
    // Whether a drain may wait for a pod.
    { apiGroups: [''], resources: ['nodes'], verbs: ['list'] },
    // Whether a pod has room for a second proxy.
    { apiGroups: ['metrics.k8s.io'], resources: ['pods'], verbs: ['list'] },
    // To warn of autoscalers that count the second proxy.
    { apiGroups: ['autoscaling'], resources: ['horizontalpodautoscalers'], verbs: ['list'] },
    ...configurationRules(),
  ],
};
