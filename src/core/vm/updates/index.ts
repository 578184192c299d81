// Public API of updates: which virtual machines get another revision next.

export { unregisteredMachines, updatingMachines } from './counted.ts';
export { type CrashTimes, markCrashing, watchedMachines } from './crashing.ts';
export { type Decision, decideUpdates, type TagChange, type UpdateRules } from './decide.ts';
export { type Forecast, forecastUpdates } from './forecast.ts';
export { entryFinder, healthTest, type WorkloadEntry } from './health.ts';
export {
  type CloudMachine,
  groupOf,
  isUpdating,
  type Machine,
  namespaceOf,
  parseReport,
  presentRevision,
  type Reporting,
  revisionOf,
  type Tags,
  tagKeys,
  targetFor,
  updateStartOf,
  withTags,
} from './machine.ts';
export type { UpdateProblem } from './problems.ts';
export { type BrokenMachines, rememberBegun, rememberBroken } from './removed.ts';
export { machineWaves, rememberStarts, type Starts, startFinder } from './waves.ts';
