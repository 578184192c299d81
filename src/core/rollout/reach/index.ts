// Public API of reach: workloads that do not move to another revision automatically, and the kinds that Krispr watches.

export { isMovable, movableSizes } from './movable.ts';
export { proxyObstacle, uninjectHint } from './proxy-obstacle.ts';
export {
  gatewayOutage,
  nodeKeepingAnnotations,
  pinnedProblems,
  type Subject,
  type Unreached,
  type UnreachedWorkload,
  unpinHint,
  unreached,
  unreachedBecause,
  unreachedHint,
  unreachedProblems,
} from './reach.ts';
export { isMeshedOrGateway, isUnassigned, unassigned, unassignedProblems } from './unassigned.ts';
export { injectorProblems, unservedBehindLabel, unservedProblem } from './unserved.ts';
export { versionStep } from './version-step.ts';
export { isWatchedKind, maySelectByRevision, type WatchedType, watchedTypes } from './watched.ts';
