// Public API of moves.
export { forecastMoves } from './due.ts';
export {
  isUrgent,
  type Move,
  type MoveRules,
  type Pending,
  pendingPods,
  recalledMoves,
  withoutTag,
} from './pending.ts';
export { type IndexedObject, PodIndex } from './pod-index.ts';
export { moverState, stuckGroups } from './saved-state.ts';
export {
  endMove,
  firstSchedule,
  forgetFailures,
  type MoveResult,
  markDraining,
  nextMoves,
  passMs,
  remedyOf,
  type Schedule,
} from './schedule.ts';
