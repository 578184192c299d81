// The mover's service account: one role per purpose, and the policy that limits how it changes pods.
import {
  type Account,
  accountWithRoles,
  configRole,
  groupResourceOf,
  holdsRole,
  type InstallOptions,
  type KubeObject,
  leaseRules,
  type Role,
  rulesByGroup,
} from '../../../core/admission/install/index.ts';
import { meshResource } from '../../../core/progress/index.ts';
import { hashKey, notPruned } from '../../../core/progress/replace/index.ts';
import type { Way } from '../../../core/rollout/fleet/index.ts';
import { watchedTypes } from '../../../core/rollout/reach/index.ts';
import { moverPolicy, rollOutPolicy } from '../../../core/sidecar/handover/index.ts';
import { accountPolicy, isFieldSame, isMetadataSame } from '../../../core/std/account-policy.ts';
import { moverKey, replacedKey, selectingTypes } from '../../../core/workload/index.ts';
import { meshRole, podsRole } from '../../move/manifests/objects.ts';
import { configurationRules } from '../../shared/selecting-objects.ts';
import { usualKinds } from '../../shared/workloads.ts';

export interface RightsOptions extends Pick<InstallOptions, 'kinds'> {
  /** The namespace of istiod. */
  readonly istioNamespace: string;
  /** Empty: the mover cannot change pods. */
  readonly ways: readonly Way[];
  /** Images of proxies, or their beginnings. The way `in-place` needs at least one. */
  readonly proxyImages: readonly string[];
}

/** The policy comes first, so that the account never has rights without it. */
export function moverRights(account: Account, options: RightsOptions): readonly KubeObject[] {
  const roles = [
    { purpose: 'observe', rules: [...observeRules, ...rulesByGroup(options.kinds, ['list'])] },
    { purpose: 'report', rules: reportRules },
    { purpose: 'lease', rules: leaseRules(account.name), namespace: account.namespace },
    configRole(account.namespace),
    meshRole(options.istioNamespace),
    ...options.ways.map((way) => ({ purpose: way, rules: wayRules[way] })),
  ];
  return [...policy(account, options), ...accountWithRoles(account, roles)];
}

/** What `readInventory` lists, and Services, which an interrupted move may have changed. */
const listed = [
  { group: '', resource: 'namespaces' },
  { group: '', resource: 'nodes' },
  { group: '', resource: 'services' },
  { group: 'networking.istio.io', resource: 'workloadentries' },
  { group: 'policy', resource: 'poddisruptionbudgets' },
  ...watchedTypes.flatMap(({ group, plural, kind }) =>
    kind === 'ControllerRevision' ? [] : { group, resource: plural },
  ),
  ...usualKinds.map(groupResourceOf),
];

const observeRules: Role['rules'] = [
  ...rulesByGroup(listed, ['list']),
  { apiGroups: [''], resources: ['pods'], verbs: ['list', 'watch'] },
  {
    apiGroups: ['admissionregistration.k8s.io'],
    resources: ['mutatingwebhookconfigurations'],
    verbs: ['list', 'watch'],
  },
  ...holdsRole.rules,
  // What a pod or a machine would lose with another revision.
  ...configurationRules(),
];

const reportRules: Role['rules'] = [
  { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create'] },
  { apiGroups: [meshResource.group], resources: [meshResource.plural], verbs: ['get', 'create'] },
  { apiGroups: [meshResource.group], resources: [`${meshResource.plural}/status`], verbs: ['update', 'patch'] },
];

const selecting = selectingTypes.map(([apiVersion, , resource]) => ({
  group: apiVersion.split('/').at(-2) ?? '',
  resource,
}));

const wayRules: Readonly<Record<Way, Role['rules']>> = {
  'in-place': podsRole.rules,
  replace: [
    // A dry run shows the revision of a new pod. An old pod is deleted if it has ended or its ReplicaSet is gone.
    { apiGroups: [''], resources: ['pods'], verbs: ['get', 'patch', 'create', 'delete'] },
    { apiGroups: [''], resources: ['pods/eviction'], verbs: ['create'] },
    // Whether a label of the namespace gives a new pod its revision.
    { apiGroups: [''], resources: ['namespaces'], verbs: ['get'] },
    // Whether the proxy of a new pod has the configuration of the old one.
    { apiGroups: [''], resources: ['pods/portforward'], verbs: ['get', 'create'] },
    // Whether a second pod can run beside the old one, and whether the old one stays in its Services.
    { apiGroups: ['apps'], resources: ['deployments', 'replicasets'], verbs: ['get'] },
    { apiGroups: [''], resources: ['persistentvolumeclaims'], verbs: ['get'] },
    ...rulesByGroup(selecting, ['list']),
  ],
};

const replaceKeys = { labels: [hashKey], annotations: [replacedKey, ...Object.keys(notPruned)] };

/** One policy for all ways, because a request must pass every policy. */
function policy({ name, namespace, labels }: Account, { ways, proxyImages }: RightsOptions): readonly KubeObject[] {
  const subject = { name, labels, user: `system:serviceaccount:${namespace}:${name}` };
  const otherKeys = ways.includes('replace') ? replaceKeys : undefined;
  const withMark = { labels: otherKeys?.labels ?? [], annotations: [moverKey, ...(otherKeys?.annotations ?? [])] };
  if (ways.includes('in-place'))
    return [
      ...moverPolicy({ ...subject, images: proxyImages, otherKeys: withMark }),
      ...rollOutPolicy(`${name}-roll-outs`, labels),
    ];
  if (otherKeys === undefined) return [];
  const message = `pods may be created only by dry runs, and only ${Object.values(otherKeys).flat().join(' and ')} may change`;
  // `kubectl apply` does not delete the role of a former way, so the policy also rejects what that role allows.
  const written = ['pods', 'pods/ephemeralcontainers', 'services'];
  const resources = { apiGroups: [''], operations: ['CREATE', 'UPDATE'], resources: written };
  const isAllowed = `request.operation == "CREATE" ? request.?dryRun.orValue(false) : ${isMetadataSame(otherKeys)} && ${isFieldSame('spec', [])}`;
  return accountPolicy({ ...subject, resources, rules: { [message]: isAllowed } });
}
