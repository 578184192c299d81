// Public API of injectors: which injector selects which pod, and the findings of `fairway doctor`.
export { addedConditions } from './added-conditions.ts';
export type { RuleFacts, WorkloadFacts } from './aging.ts';
export { findUncovered } from './classes.ts';
export {
  automaticRevision,
  type Configuration,
  type Injector,
  injectConfigurationName,
  injectedByFairway,
  injectorsOf,
  isAlias,
  isIstioWebhook,
  krisprsOf,
  matching,
  namedRevisions,
  ownDefaultRevision,
  revisionBehind,
} from './configuration.ts';
export { diagnose, type Snapshot } from './diagnose.ts';
export { classFindings, restored } from './findings.ts';
export { firstLosses } from './first-losses.ts';
export { lifecycleFindings } from './lifecycle-findings.ts';
export { skipsNamespace } from './limited.ts';
export { type LabelledNamespace, namespaceFindings } from './namespace-findings.ts';
export {
  assumedSettings,
  differsFromAuto,
  type NativeSidecarSetting,
  type NodeFacts,
  nativeSidecarMode,
  sidecarKinds,
  withOwnInjectors,
} from './native.ts';
export type { PolicyFacts } from './policy-findings.ts';
export { failedWebhook, namesInjector, type Probe } from './probe-findings.ts';
export type { RunningProxies } from './proxy-findings.ts';
export { remoteFindings } from './remote.ts';
export {
  leanSelectingOf,
  type RunningLabels,
  type SelectingObject,
  selectingFindings,
  selectingOf,
  type TemplateLabels,
} from './selecting-findings.ts';
export {
  isSwitchedOff,
  type SavedSelectors,
  type Selectors,
  savedSelectors,
  savedSelectorsAnnotation,
  selectorsBefore,
  switchedOff,
} from './switched-off.ts';
export { assignsServed } from './template-findings.ts';
export type { Trust } from './trust.ts';
export { type CheckedValidator, validatorsOf } from './validator-findings.ts';
