// Public API of review: Krispr's decisions about new pods.

export { isServed } from './decide.ts';
export { lastDeploy, mayLackDeploy, type OwnerFacts, unknownOwners } from './deploy-age.ts';
export { type Answer, readReview, writeReview } from './envelope.ts';
export { FailingProxies, type ProxyFailure, proxyFailure, startingPods } from './failing-proxies.ts';
export type { FailedMove } from './harm.ts';
export { type Outcome, type ReviewContext, reviewKrispr } from './krispr.ts';
export { type OwnerKind, type OwnerRecord, type OwnerReference, ownerRecord } from './owner.ts';
export { type OwnerIndex, ownerIndex } from './owner-index.ts';
export { podSubject } from './pod-subject.ts';
export { type KnownOwners, ProvenKinds, workingPods } from './proven-kinds.ts';
export { failedCreations, mayRejectGuard, Rejections } from './rejections.ts';
export { noRules, type ReadRules, type RuleFiles, readRules, rulesFrom } from './rules.ts';
export {
  jobUidKeys,
  type SelectingService,
  type Selectors,
  selectingKeys,
  selectingService,
} from './selection.ts';
export { type Served, servedBy, servedByAll } from './served.ts';
export type { Rules } from './verdict.ts';
