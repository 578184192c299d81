// Public API of hold.
export { holdFindings } from './findings.ts';
export {
  activeHolds,
  describeHold,
  type Hold,
  holdConfigMap,
  holdName,
  holdsPath,
  isActive,
  latestEndMs,
  maxHoldDays,
  maxReasonLength,
  parseHold,
  releaseCommand,
  untilText,
} from './hold.ts';
export { type Holds, type RevisionFacts, wantedRevision } from './wanted-revision.ts';
