// Public API of workload: the decisions about workloads that every command shares.

export { forPod, forTemplate, haveSameOwnLabels, injectedKeys, isAddedLabel, serviceMatch } from './added-labels.ts';
export {
  agentName,
  hasFairwayAgent,
  proberSettings,
  probersVariable,
  startsForwardingHooks,
  supports,
  unsupportedProbers,
} from './agent-version.ts';
export { boundPath, isEnvoyFilter, machineGroupKey, mayBeBound } from './bound-config.ts';
export { selectorsByRevision } from './by-revision.ts';
export { closedListeners, usualDrainDurationMs } from './closed-listeners.ts';
export { customInjectionOf } from './custom-injection.ts';
export { discoverySelectorsOf, discoveryText, hiddenNamespaces, type LabelChange, undiscovered } from './discovery.ts';
export { type Evictable, unevictable } from './evictions.ts';
export { isFinished, notEnded } from './finished.ts';
export { gatewayNameKey, isIstioGateway, labelGatewaysArguments, waypointController } from './gateway-api.ts';
export { guardAnnotation, guardSeconds } from './guard-annotation.ts';
export { hasNoShell, holdHook, lacksHookProgram, longestSleepSeconds } from './hold-hook.ts';
export { initContainerProblem, isIstioContainer, mayDependOnSidecarKind } from './init-containers.ts';
export { followsUnusualValues, injectValueProblem, meaningOf, unusualInjectValue } from './inject-value.ts';
export { initNetworkProblems, injectedPodProblems, type NextSidecar, successorIsNative } from './injected-pod.ts';
export { isAtLeast, isImageOf, minorOf, versionOfImage, versionOfRevision } from './istio-version.ts';
export { isNetworkPolicy, istiodLimitText } from './istiod-limits.ts';
export {
  type KindRule,
  type KindTable,
  kindTable,
  qualifiedKind,
  ruleFor,
  templatePath,
  usualTemplate,
} from './kinds.ts';
export {
  aksLabel,
  controlPlaneNamespace,
  dataplaneModeKey,
  defaultRevision,
  injectionKey,
  injectionStatusKey,
  injectKey,
  type Labels,
  namespaceNameKey,
  revisionKey,
  revisionTagKey,
  systemNamespaces,
  templatesKey,
  textMap,
  topologyKeys,
  uninjectedNamespaces,
  unserved,
} from './labels.ts';
export {
  isConfiguration,
  isNear,
  type LostSelection,
  lostSelections,
  withoutForeign,
} from './lost-selection.ts';
export {
  gatewaysWithoutRoutes,
  ignoresOtherGateways,
  type ManualGateway,
  manualGatewayOf,
  manualGatewayText,
} from './manual-gateways.ts';
export {
  type InjectionPolicy,
  type Membership,
  type MembershipFacts,
  mayHaveSidecars,
  membershipOf,
  type NamespaceFacts,
  type OutReason,
} from './membership.ts';
export { mergesMetrics, rootNamespaceOf } from './mesh-config.ts';
export { istiodService, namedServicesOf } from './named-services.ts';
export {
  admitHint,
  adoptHint,
  type OverridingLabel,
  overridingKeys,
  overridingLabel,
  overridingLabelHint,
  relabelCommand,
  relabelHint,
  requestedByNamespace,
  selectableLabels,
  setTagCommand,
  switchesInjectionOff,
  withoutOverriding,
  withRevision,
} from './namespace-label.ts';
export {
  losingNamespace,
  type NamespaceSelection,
  namespaceSelections,
  pluginSelections,
  reselectHint,
} from './namespace-selectors.ts';
export {
  firstNativeSidecarMinor,
  isNativeByDefault,
  nativeSidecarHint,
  nativeSidecarKey,
  stableNativeSidecarMinor,
} from './native-sidecars.ts';
export { endsProxy, namesGatewayTemplate, proxyName, type Reader } from './own-proxy.ts';
export { controllerKey, controllerReference, nameWithoutHash, podOwnerKey, templateHashKeys } from './owner.ts';
export {
  breaksAgent,
  brokenAgentReason,
  brokenAgentText,
  forwardsHooks,
  hasOutdatedAgent,
  mayHaveOutdatedAgent,
  overridesKey,
  pinnedImage,
  pinnedImageOf,
} from './pinned-image.ts';
export { decidingPodFacts, type PodFacts, podFacts, podFactsOf } from './pod-facts.ts';
export { selectorsByLabel, selectorsIn } from './pod-selectors.ts';
export { hasUncountedSleep, preStopSeconds } from './pre-stop-seconds.ts';
export { suppliesProxyFiles } from './proxy-files.ts';
export { endingRequest, findRequest, longestHookSeconds } from './proxy-hook.ts';
export {
  hasNativeSidecar,
  injectedRevision,
  managedGatewayKey,
  movedProxyKey,
  moverKey,
  neededFirstRevision,
  proxyRevision,
  revisionBeforeMove,
  revisionName,
  usesCniPlugin,
  validRevisionName,
} from './proxy-revision.ts';
export { componentKey, prunedWith } from './pruned.ts';
export { isFailedPull, isRepeatedPull } from './pull-errors.ts';
export {
  firstChecking,
  interfaceKeys,
  interfaceName,
  isRejectedPort,
  mergeMetricsKey,
  metricsPortOf,
  type Rejection,
  rejectionProblems,
  rejectionsOf,
  reservedPorts,
  startsRejecting,
  withoutMetricsPort,
} from './rejected-annotations.ts';
export {
  changedSettings,
  changedSettingsText,
  defaultTrustDomain,
  type RevisionSettings,
  settingsIn,
} from './revision-settings.ts';
export { type ChangedPods, discoveryKind, type ProxyVersions, rootSuffix, type Selecting } from './selecting.ts';
export {
  configuringTypes,
  globalPolicyTypes,
  listPath,
  type ObjectType,
  pluginPolicyTypes,
  selectingTypes,
} from './selecting-objects.ts';
export { keysOf, type PodSelector, type Selector, selects, workloadSelector } from './selector.ts';
export { hasKeptKind, wasSent } from './sent-fields.ts';
export { leastDrain, shortDrain } from './short-drain.ts';
export {
  breaksPods,
  defaultKindChange,
  hasLaterInitWork,
  type InjectedKinds,
  type KindDependence,
  kindAnnotationHint,
  needsKindAnnotation,
  needsNativeSidecar,
  sidecarKindDependences,
  sidecarKindProblems,
} from './sidecar-kind.ts';
export { sleepActionMinor } from './sleep-action.ts';
export {
  type Controller,
  controllersAbove,
  directController,
  limitName,
  ownerOf,
  replacedKey,
  topControllers,
} from './top-controllers.ts';
export { distrustProblem } from './trust-domains.ts';
export { isWindows, operatingSystemKeys } from './windows.ts';
