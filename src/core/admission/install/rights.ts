// The RBAC rights of the admission server. Each purpose has its own role, so that users see what a right is for and can
// remove it.

import { holdName } from '../../rollout/hold/index.ts';
import { maySelectByRevision, type WatchedType, watchedTypes } from '../../rollout/reach/index.ts';
import { controlPlaneNamespace } from '../../workload/index.ts';
import { accountWithRoles, type Role, type Rule } from './account.ts';
import { caBundlePolicy } from './ca-bundle-policy.ts';
import { injectorConfigMaps } from './injector-config-maps.ts';
import {
  appName,
  caSecretName,
  configName,
  firstSeenName,
  type InstallOptions,
  type KubeObject,
  leaseNames,
  ownLabels,
} from './options.ts';
import { tableResource } from './policy.ts';
import { injectConfigurationName, krisprConfigurationName } from './webhooks.ts';

/** Watches list first. A list or watch of one object by its name needs the same rights. */
const watchVerbs = ['list', 'watch'];

/** The server's service account with its rights. The policy comes first, so that the account never has rights without it. */
export function rights(options: InstallOptions): readonly KubeObject[] {
  const account = { name: appName, namespace: options.namespace, labels: ownLabels };
  return [...caBundlePolicy(options), ...accountWithRoles(account, roles(options))];
}

function roles(options: InstallOptions): readonly Role[] {
  const { namespace, inject } = options;
  if (options.mode === 'policy') return policyRoles(options);
  return [
    { purpose: 'owners', rules: ownerRules(options, watchedTypes) },
    { purpose: 'webhooks', rules: webhookRules(options) },
    holdsRole,
    { purpose: 'events', rules: eventRules },
    { purpose: 'pods', rules: rulesByGroup([{ group: '', resource: 'pods' }]) },
    { purpose: 'gateways', rules: rulesByGroup([{ group: 'gateway.networking.k8s.io', resource: 'gateways' }]) },
    { purpose: 'mesh', rules: rulesByGroup([{ group: 'upgrades.fairway.dev', resource: 'meshes' }]) },
    ...(inject.length > 0 ? [nodesRole, proxyConfigsRole, injectorRole(inject.map(({ name }) => name))] : []),
    configRole(namespace),
    { namespace, purpose: 'sights', rules: firstSeenRules },
    ...(options.tlsSecret === undefined ? [{ namespace, purpose: 'certificates', rules: certificateRules }] : []),
  ];
}

/** Policy mode needs the tables, but no rights for ages, Events and certificates. */
function policyRoles(options: InstallOptions): readonly Role[] {
  const { group, plural } = tableResource;
  const tables = { apiGroups: [group], resources: [plural] };
  return [
    { purpose: 'owners', rules: ownerRules(options, watchedTypes.filter(maySelectByRevision)) },
    { purpose: 'webhooks', rules: [{ ...configurationRules, verbs: watchVerbs }] },
    holdsRole,
    // Not limited by name, because the names contain the number of tables.
    { purpose: 'tables', rules: [{ ...tables, verbs: [...watchVerbs, 'create', 'update', 'delete'] }] },
    configRole(options.namespace),
    { namespace: options.namespace, purpose: 'lease', rules: leaseRules(leaseNames.policy) },
  ];
}

/** The server reads only metadata of many kinds, but RBAC has no separate right for that. */
function ownerRules({ kinds }: InstallOptions, types: readonly WatchedType[]): readonly Rule[] {
  const watched = [
    { group: '', resource: 'namespaces' },
    { group: '', resource: 'services' },
    ...types.map(({ group, plural: resource }) => ({ group, resource })),
  ];
  // The selector of a ReplicaSet without a Deployment is read by itself.
  const replicaSets = { apiGroups: ['apps'], resources: ['replicasets'], verbs: ['get'] };
  return [...rulesByGroup(watched), replicaSets, ...rulesByGroup(kinds)];
}

export function rulesByGroup(types: InstallOptions['kinds'], verbs = watchVerbs): readonly Rule[] {
  const groups = Map.groupBy(types, ({ group }) => group);
  return Array.from(groups, ([group, list]) => ({
    apiGroups: [group],
    resources: list.map(({ resource }) => resource),
    verbs,
  }));
}

/**
 * The server reads all webhook configurations to find out which revisions are served. It writes only the caBundle of
 * Fairway's configurations.
 */
function webhookRules({ inject, tlsSecret }: InstallOptions): readonly Rule[] {
  const resourceNames = [krisprConfigurationName, ...inject.map(({ name }) => injectConfigurationName(name))];
  return [
    { ...configurationRules, verbs: watchVerbs },
    ...(tlsSecret === undefined ? [{ ...configurationRules, resourceNames, verbs: ['get', 'patch'] }] : []),
  ];
}

const configurationRules = {
  apiGroups: ['admissionregistration.k8s.io'],
  resources: ['mutatingwebhookconfigurations'],
};

/** The server writes its warnings, and reads which pods were rejected. */
const eventRules: readonly Rule[] = [
  { apiGroups: ['events.k8s.io'], resources: ['events'], verbs: ['create'] },
  { apiGroups: [''], resources: ['events'], verbs: watchVerbs },
];

export const holdsRole: Role = {
  purpose: 'holds',
  rules: [{ apiGroups: [''], resources: ['configmaps'], resourceNames: [holdName], verbs: watchVerbs }],
};

/** The oldest kubelet decides whether pods get native sidecars. */
const nodesRole: Role = { purpose: 'nodes', rules: [{ apiGroups: [''], resources: ['nodes'], verbs: watchVerbs }] };

/** They configure a pod's proxy, as in Istio's own injector. */
const proxyConfigsRole: Role = {
  purpose: 'proxy-configs',
  rules: [{ apiGroups: ['networking.istio.io'], resources: ['proxyconfigs'], verbs: watchVerbs }],
};

function injectorRole(revisions: readonly string[]): Role {
  const resourceNames = revisions.flatMap((name) => Object.values(injectorConfigMaps(name)));
  return {
    namespace: controlPlaneNamespace,
    purpose: 'templates',
    rules: [{ apiGroups: [''], resources: ['configmaps'], resourceNames, verbs: watchVerbs }],
  };
}

/** The ConfigMap with rollouts.yml, fairway.yml and rollouts.lock. */
export function configRole(namespace: string): Role {
  const rules = [
    { apiGroups: [''], resources: ['configmaps'], resourceNames: [configName], verbs: ['get', ...watchVerbs] },
  ];
  return { namespace, purpose: 'config', rules };
}

/** RBAC cannot limit `create` by name. */
export const leaseRules = (name: string): readonly Rule[] => [
  { apiGroups: ['coordination.k8s.io'], resources: ['leases'], verbs: ['create'] },
  { apiGroups: ['coordination.k8s.io'], resources: ['leases'], resourceNames: [name], verbs: ['get', 'update'] },
];

/** The ConfigMap with the times at which owners of unwatched kinds were first seen. */
const firstSeenRules: readonly Rule[] = [
  { apiGroups: [''], resources: ['configmaps'], verbs: ['create'] },
  { apiGroups: [''], resources: ['configmaps'], resourceNames: [firstSeenName], verbs: [...watchVerbs, 'patch'] },
];

const certificateRules: readonly Rule[] = [
  { apiGroups: [''], resources: ['secrets'], verbs: ['create'] },
  { apiGroups: [''], resources: ['secrets'], resourceNames: [caSecretName], verbs: ['get', 'update'] },
  ...leaseRules(leaseNames.webhook),
];
