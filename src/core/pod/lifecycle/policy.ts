// The simulated kubelet: its version, feature gates, configuration and timing. Everything that may differ between two nodes is here.

/** The supported versions, oldest first. */
export const kubeletVersions = ['1.33', '1.34', '1.35', '1.36', '1.37'] as const;
export type KubeletVersion = (typeof kubeletVersions)[number];

export const defaultKubeletVersion: KubeletVersion = '1.37';

export interface Gates {
  readonly ContainerRestartRules: boolean;
  readonly RestartAllContainersOnContainerExits: boolean;
  readonly ReduceDefaultCrashLoopBackOffDecay: boolean;
  readonly KubeletCrashLoopBackOffMax: boolean;
  readonly ContainerStopSignals: boolean;
  readonly PodLifecycleSleepAction: boolean;
  readonly PodLifecycleSleepActionAllowZero: boolean;
  readonly PodReadyToStartContainersCondition: boolean;
  readonly PodObservedGenerationTracking: boolean;
  readonly InPlacePodVerticalScaling: boolean;
  readonly InPlacePodVerticalScalingInitContainers: boolean;
  readonly InPlacePodLevelResourcesVerticalScaling: boolean;
  readonly ChangeContainerStatusOnKubeletRestart: boolean;
  readonly PLEGOnDemandRelist: boolean;
  // These decide only which fields the API server accepts.
  readonly PodLevelResources: boolean;
  readonly DynamicResourceAllocation: boolean;
  readonly HostnameOverride: boolean;
  readonly EnvFiles: boolean;
  readonly ImageVolume: boolean;
  readonly GenericWorkload: boolean;
  readonly EvictionRequestAPI: boolean;
  readonly H2CContainerProbe: boolean;
  readonly GRPCContainerProbeTLS: boolean;
  readonly EmptyDirVolumeMode: boolean;
  readonly AtomicWriteVolumeUserFields: boolean;
  readonly VolumeBindMountOptions: boolean;
  readonly ClusterTrustBundleProjection: boolean;
  readonly PodCertificateRequest: boolean;
}

/**
 * `ideal`: everything happens at the earliest possible time. `kubelet`: the kubelet lists the runtime's containers and reads its work queue every
 * second, with its usual jitter. `draw`: random delays depend on the seed (default), or are always the shortest or the longest, which gives the
 * bounds of an interval.
 */
export type Timing =
  | { readonly kind: 'ideal' }
  | { readonly kind: 'kubelet'; readonly seed: number; readonly draw: 'seed' | 'shortest' | 'longest' };

export interface Policy {
  readonly version: KubeletVersion;
  readonly gates: Gates;
  readonly timing: Timing;
  /** crashLoopBackOff.maxContainerRestartPeriod of the kubelet's configuration; 1 s … 300 s. */
  readonly maxContainerRestartPeriodMs: number;
  /** The condition's name: AllContainersRestarting in Kubernetes' code, PodRestartInPlace in its documentation. */
  readonly restartAllCondition: 'AllContainersRestarting' | 'PodRestartInPlace';
  readonly nodeName: string;
  readonly hostIP: string;
  /** The node's total for a resize: a larger request is Infeasible. Unset: no limit. */
  readonly allocatable: Readonly<Record<string, string>> | undefined;
  /** What the node has for this pod now, including its current resources: a larger request is Deferred. Unset: no limit. */
  readonly available: Readonly<Record<string, string>> | undefined;
  /** Binds a new pod without scheduling gates to the node at once. Otherwise the caller sends `bind`. */
  readonly autoBind: boolean;
}

export interface PolicyOptions {
  readonly version?: KubeletVersion | undefined;
  readonly gates?: Partial<Gates> | undefined;
  readonly timing?: 'ideal' | 'kubelet' | Timing | undefined;
  readonly seed?: number | undefined;
  readonly maxContainerRestartPeriodMs?: number | undefined;
  readonly restartAllCondition?: Policy['restartAllCondition'] | undefined;
  readonly nodeName?: string | undefined;
  readonly hostIP?: string | undefined;
  readonly allocatable?: Policy['allocatable'];
  readonly available?: Policy['available'];
  readonly autoBind?: boolean | undefined;
}

/** The first version in which a gate is on by default; undefined: none (Kubernetes: pkg/features/kube_features.go). */
export const defaultSince: Readonly<Record<keyof Gates, KubeletVersion | undefined>> = {
  ContainerRestartRules: '1.35',
  RestartAllContainersOnContainerExits: '1.36',
  ReduceDefaultCrashLoopBackOffDecay: undefined,
  KubeletCrashLoopBackOffMax: '1.35',
  ContainerStopSignals: undefined,
  PodLifecycleSleepAction: '1.33',
  PodLifecycleSleepActionAllowZero: '1.33',
  PodReadyToStartContainersCondition: '1.33',
  PodObservedGenerationTracking: '1.34',
  InPlacePodVerticalScaling: '1.33',
  InPlacePodVerticalScalingInitContainers: '1.36',
  InPlacePodLevelResourcesVerticalScaling: '1.36',
  ChangeContainerStatusOnKubeletRestart: undefined,
  PLEGOnDemandRelist: '1.36',
  PodLevelResources: '1.34',
  DynamicResourceAllocation: '1.34',
  HostnameOverride: '1.35',
  EnvFiles: '1.35',
  ImageVolume: '1.35',
  GenericWorkload: undefined,
  EvictionRequestAPI: undefined,
  H2CContainerProbe: undefined,
  GRPCContainerProbeTLS: undefined,
  EmptyDirVolumeMode: undefined,
  AtomicWriteVolumeUserFields: undefined,
  VolumeBindMountOptions: undefined,
  ClusterTrustBundleProjection: '1.37',
  PodCertificateRequest: '1.37',
};

/** The feature gates that affect pods. */
export const gateNames: readonly string[] = Object.keys(defaultSince);

/** The policy with defaults: the default version, its gates, ideal timing. */
export function policyOf(options: PolicyOptions = {}): Policy {
  const version = options.version ?? defaultKubeletVersion;
  return {
    version,
    gates: { ...gatesOf(version), ...options.gates },
    timing: timingOf(options),
    maxContainerRestartPeriodMs: options.maxContainerRestartPeriodMs ?? 300_000,
    restartAllCondition: options.restartAllCondition ?? 'AllContainersRestarting',
    nodeName: options.nodeName ?? 'node-1',
    hostIP: options.hostIP ?? '192.0.2.1',
    allocatable: options.allocatable,
    available: options.available,
    autoBind: options.autoBind ?? true,
  };
}

/** The default gates of a version. */
export function gatesOf(version: KubeletVersion = defaultKubeletVersion): Gates {
  const entries = Object.entries(defaultSince).map(([gate, since]) => [
    gate,
    gate === 'ChangeContainerStatusOnKubeletRestart' ? version < '1.35' : since !== undefined && since <= version,
  ]);
  return Object.fromEntries(entries) as Gates;
}

function timingOf(options: PolicyOptions): Timing {
  if (typeof options.timing === 'object') return options.timing;
  return options.timing === 'kubelet' ? { kind: 'kubelet', seed: options.seed ?? 1, draw: 'seed' } : { kind: 'ideal' };
}
