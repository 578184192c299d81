// Public API of workload/manifests: the workloads in manifests.

export { type ManifestFacts, readWorkloads } from './read-workloads.ts';
export {
  deploymentConfigKey,
  hasTemplateElsewhere,
  type Identity,
  readIdentity,
  readWorkload,
  type Workload,
  workloadKey,
} from './workload.ts';
