// Public API of the pod lifecycle engine.

export {
  type EndpointConditions,
  type EndpointOptions,
  endpointConditions,
  usableEndpoints,
} from './control-plane/endpoint.ts';
export {
  type GcInput,
  type GcNode,
  gcDefaultThreshold,
  gcPeriodMs,
  gcQuarantineMs,
  type PodToCollect,
  podsToCollect,
} from './control-plane/pod-gc.ts';
export { type CancelHook, type ContainerRuntime, isForRuntime } from './machine/container-runtime.ts';
export type {
  ContainerRole,
  Effect,
  InstanceId,
  PodEvent,
  ProbeKind,
  RuntimeEffect,
} from './machine/effect.ts';
export type { EndPodInput, ExitedInput, FailedInput, Input, ProbeAnswer, RuntimeInput } from './machine/input.ts';
export type { Instance, PodState, RuntimeRecords, Sandbox } from './machine/state.ts';
export { createPod, isOver, type Manifest, type Transition, transition, wakeAtMs } from './machine/transition.ts';
export {
  type Container,
  type ContainerState,
  type ContainerStatus,
  defaultGraceSeconds,
  type HookHandler,
  type Lifecycle,
  type ObjectMeta,
  type Pod,
  type PodCondition,
  type PodPhase,
  type PodSpec,
  type PodStatus,
  type Probe,
  type ResourceList,
  type ResourceRequirements,
  type RestartPolicy,
  type RestartRule,
  type TerminatedState,
} from './pod.ts';
export { type ContainerEntry, isSidecar, type PodContainers, podContainers } from './pod-containers.ts';
export {
  defaultKubeletVersion,
  type Gates,
  gateNames,
  gatesOf,
  type KubeletVersion,
  kubeletVersions,
  type Policy,
  type PolicyOptions,
  policyOf,
  type Timing,
} from './policy.ts';
export { restartCountOfLogs } from './restart/restart-count.ts';
export {
  type MessageSources,
  sharedMessages,
  terminationFileBytes,
  terminationMessage,
} from './status/termination-message.ts';
export { compareDeferred, type DeferredResize } from './sync/resize.ts';
export {
  criticalPriority,
  type ShutdownGroup,
  type ShutdownStep,
  shutdownGrace,
  shutdownGroups,
  shutdownSteps,
} from './termination/node-shutdown.ts';
export { endPodInput, type TerminationCause } from './termination/termination-cause.ts';
export { type ApiServer, dropGatedFields } from './validate/gated-fields.ts';
export { specProblems } from './validate/pod.ts';
export { containerTotals, type PodResource, remainingResources } from './validate/pod-resources.ts';
export { qosOf } from './validate/qos.ts';
export { resizeProblems } from './validate/resize.ts';
export { templatePolicyProblems } from './validate/template.ts';
export { ephemeralUpdateProblems, updateProblems } from './validate/update.ts';
