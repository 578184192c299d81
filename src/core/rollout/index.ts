// Public API of the loader. The modules of rollout have their own index.ts.
export { type BundleFiles, formatBundle, parseBundle } from './bundle.ts';
export {
  fleetPathsAbove,
  ignoredFleet,
  ignoredOuterFleet,
  loadFleet,
  loadRollouts,
  otherEnding,
  type RolloutChoice,
  type RolloutPaths,
  type RolloutRules,
  type RolloutTexts,
  rolloutPaths,
  type TextFile,
  unusedBuckets,
} from './load.ts';
