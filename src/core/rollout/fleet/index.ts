// Public API of fleet: the settings of fairway.yml and what they mean.

export {
  deadlineReserveMs,
  machinesMovedByMs,
  type PromisedBound,
  podsBusyMs,
  podsMovedByMs,
  promisedBound,
  type Wave,
  type Work,
} from './dates.ts';
export {
  type BucketReference,
  defaultFleet,
  type Fleet,
  type FleetBucket,
  type FleetCluster,
  type FleetHook,
  type FleetKind,
  type FleetLifecycle,
  type FleetRevision,
  type FleetShutdownGuard,
  type UnlabelledRule,
} from './fleet.ts';
export {
  adviceToAdd,
  defaultMover,
  type FleetMover,
  machineUpdateMs,
  mostRunning,
  moveCostMs,
  spreadShare,
  unavailableLimit,
  type Way,
  ways,
  weekdays,
} from './mover.ts';
export {
  completionBound,
  type MovingPods,
  remutateAfterMs,
  unlabelledAction,
} from './settings.ts';
export { areRulesGuessed, clustersDiffer, ownRates, unnamedCluster, unnamedMover } from './unnamed-cluster.ts';
export { commonKubernetesMinor, proxyVersions } from './versions.ts';
export { afterOpenMs, isTimeZone, mayBeginUpdates } from './windows.ts';
