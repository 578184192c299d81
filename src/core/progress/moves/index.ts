// Public API of moves.
export { forecastMoves } from './due.ts';
export { resultOfError } from './errors.ts';
export {
  isUrgent,
  type Move,
  type MoveRules,
  type Pending,
  pendingPods,
  recalledMoves,
  stopKey,
  withoutTag,
} from './pending.ts';
export { type IndexedObject, PodIndex } from './pod-index.ts';
export { moverState, savedMachines, shortMessage, stuckGroups } from './saved-state.ts';
export {
  endMove,
  firstSchedule,
  forgetFailures,
  markDraining,
  nextMoves,
  passMs,
  type Schedule,
} from './schedule.ts';
export { type MoveResult, mayWaitTest, remedyOf } from './stops.ts';
export { Vacancies } from './vacancies.ts';
