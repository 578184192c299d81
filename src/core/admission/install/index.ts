// Public API of install: the Kubernetes objects of the admission server.

export { type Account, accountWithRoles, type Role } from './account.ts';
export { awaitsSuccessor, declaredWebhooksKey, isRolledOut, missingWebhooks } from './declared-webhooks.ts';
export { injectorConfigMaps } from './injector-config-maps.ts';
export { affectsPods, installManifests } from './manifests.ts';
export {
  appName,
  caSecretName,
  configName,
  firstSeenName,
  type InjectedRevision,
  type InstallOptions,
  type KubeObject,
  leaseNames,
} from './options.ts';
export { containerDefaults, podDefaults } from './pod-defaults.ts';
export { minPolicyMinor, policyName, serverNamespaceKey, tableObject, tableResource } from './policy.ts';
export { groupResourceOf, resourceOf } from './resource.ts';
export { configRole, holdsRole, leaseRules, rulesByGroup } from './rights.ts';
export { giveBack, type SwitchResult, takeOver } from './take-over.ts';
export { injectConfigurationName, krisprConfigurationName } from './webhooks.ts';
export { admissionOptions, memoryOptions, priorityClass } from './workload.ts';
