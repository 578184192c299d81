// Public API of handover: how a running pod changes its proxy without a restart.
export { type MoverPolicyOptions, moverPolicy } from './admission-policy.ts';
export { bridgeFor, startKey, startVariable } from './bridge.ts';
export { type BridgePorts, bridgePorts } from './bridge-ports.ts';
export { backupRisks, bridgeRisks, portRisks, stayingBridge } from './bridge-risks.ts';
export {
  type Buffers,
  buffersDuringRequest,
  buffersQuery,
  countsRequests,
  readBuffers,
  readClientRequests,
  uncountedRequests,
} from './buffers.ts';
export { caServiceOf, controlPlaneServiceOf, serviceAt } from './ca-service.ts';
export { deadlineRefusal } from './deadline.ts';
export {
  type DelayedClose,
  type DrainingListeners,
  delayedCloseOf,
  delaysClose,
  listenersOf,
} from './delayed-close.ts';
export {
  acceptsHbone,
  asCreated,
  asNewPod,
  destinationOf,
  dropsHbone,
  incompatibility,
  isFromSameRepository,
  noInjector,
} from './destination.ts';
export {
  connectionsQuery,
  controlPlaneOf,
  type EnvoyFacts,
  envoyQuery,
  type Handshakes,
  readConnections,
  readEnvoy,
  readTraffic,
  trackHandshakes,
  trafficQuery,
  withPendingRequests,
} from './envoy-facts.ts';
export {
  earlierFailure,
  type HandoverFacts,
  notReadyWithNew,
  type ProxyFacts,
  passingFailure,
  restartFailure,
} from './facts.ts';
export { idleTunnels, tunnelQuery } from './idle-tunnels.ts';
export { hasKubeletSeen, imageFacts } from './kubelet-lag.ts';
export { hasOtherLabels, refreshKey, sharedControlPlaneRisks } from './label-changes.ts';
export { hasApplicationFailed, hasApplicationSucceeded, isDisrupted, isProxyLeftOver } from './left-over.ts';
export { invalidLinger, lingerMsOf } from './linger.ts';
export { hasMemoryLimit, type MemoryUse, type PodMetrics, type Refusal, readProxySize } from './memory.ts';
export {
  adoptedMetadata,
  claimedMetadata,
  drainedMetadata,
  finishedMetadata,
  forbiddingMetadata,
  isMixedProxy,
  type Metadata,
  movedMetadata,
  presentMetadata,
  recordedMetadata,
  recoveringMetadata,
  unchangedProxy,
} from './metadata.ts';
export { availabilityWait, deployRisks } from './min-ready.ts';
export { nextStep } from './next-step.ts';
export { nodeSubsetService } from './node-subsets.ts';
export {
  keepsOldTemplate,
  needsRollOutCheck,
  type RollOut,
  rollOutHint,
  rollOutOf,
} from './outdated-template.ts';
export { type Collectors, listenersQuery, readCollectors, withoutCollectors } from './own-streams.ts';
export { hasRivals, isRecentlyAnnounced } from './peers.ts';
export {
  bridgeStatusOf,
  bridgesOf,
  type Container,
  type ContainerStatus,
  endOfBridge,
  hasEnded,
  hasRunningBridge,
  isDeleted,
  isGateway,
  isOver,
  isPodReady,
  type Pod,
  proxyListOf,
  proxyName,
  proxyOf,
  proxyStatusOf,
  runningBridges,
} from './pod.ts';
export { type HandoverPolicy, longestGraceSeconds, usualPolicy } from './policy.ts';
export {
  forgottenService,
  isPublishing,
  mayBeMoving,
  needsPublishing,
  needsRenewal,
  publicationStep,
  publishedAtKey,
  publishedFor,
  publishingPatch,
  renewalMs,
  restoringPatch,
  rollOutPolicy,
} from './publication.ts';
export { deploymentConfigOf, readinessChangedMs, recoveryMs, replicaRefusal, trialMs } from './readiness.ts';
export {
  addressKey,
  type Destination,
  hasBridgeTo,
  hasLostBridge,
  hasUnfinishedCall,
  isDrained,
  isGoingBack,
  isOriginal,
  isRestartPending,
  leftRevision,
  type MoveRecord,
  recordKey,
  recordOf,
  servingProxyName,
  unfinishedCallHint,
} from './record.ts';
export { injectedLikeBridge, recordedDestination } from './recorded-move.ts';
export { bridgeRefusal, busyBecause, moverRefusal, podRefusal, selectorRefusal, stayingRefusal } from './refusal.ts';
export {
  announcement,
  entryObstacle,
  hasBegunAnnouncedRestart,
  publishedForKey,
  type RestartPermission,
  restartedMetadata,
  restartPermission,
  type Service,
  type ServiceEntry,
  servicesOf,
} from './restart.ts';
export { restartObstacle } from './restart-obstacle.ts';
export { retireRequests } from './retire-requests.ts';
export { otherImageName, restartsAlways } from './same-image.ts';
export { stayingSettings } from './settings.ts';
export { type Began, type Step, stepKey } from './step.ts';
export { readyOrStuck, type StuckPods, stuckObstacle } from './stuck-pods.ts';
export { trialMarks } from './trial.ts';
export { trackUnlisted, type Unlisted } from './unlisted.ts';
export { usualPorts } from './usual-ports.ts';
