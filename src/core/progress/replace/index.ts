// Public API of replace: how a pod of a Deployment is replaced before it is evicted.
export { addedLabelRefusal, addedLabels } from './added-labels.ts';

export { defectStep, nextStep, referenceOf, type Step, successorsOf } from './next-step.ts';
export type { Deployment, ListedSet, Observed, ReplicaSet, Replicas } from './observed.ts';
export type { Outcome } from './outcome.ts';
export { hashKey, notPruned, plannedRevision, type Replacement, releasePatch, replacementOf } from './record.ts';
export {
  adoptionRefusal,
  claimRefusal,
  claimsOf,
  dependsOnHash,
  evictsUnready,
  newPodOf,
  notDeployment,
  selectingRefusal,
  workloadRefusal,
} from './refusal.ts';
