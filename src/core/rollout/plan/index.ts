// Public API of plan: what an edit of rollouts.yml does.

export { latestDateMs } from './bound.ts';
export type { BucketChange } from './buckets.ts';
export { hiddenDefault } from './hidden-default.ts';
export type { LatePair } from './late.ts';
export { hasLaterLock } from './later-lock.ts';
export { lostPodWarnings } from './lost-pods.ts';
export { isLowerVersion, isNewer, isOlder } from './lower-version.ts';
export type { Move } from './moves.ts';
export { type NextLock, nextLock } from './next-lock.ts';
export { movementOf, type StuckWorkload, shadowedBy, stuckAmong, tagTest } from './obstacles.ts';
export { type Plan, type PlanInput, plan } from './plan.ts';
export { longestDrainMs } from './scale.ts';
export type { ShareRow } from './shares.ts';
export type { Side } from './side.ts';
export { unassignedWarnings } from './unassigned.ts';
export { shadowedProblems, tieProblems, unservedWarnings } from './warnings.ts';
