// The parts of a pod that a handover reads, as the API server returns them.
import { proxyName } from '../../workload/index.ts';

export interface Pod {
  readonly metadata: PodMetadata;
  readonly spec: PodSpec;
  readonly status?: {
    readonly phase?: string;
    readonly reason?: string;
    readonly conditions?: readonly Condition[];
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
    readonly ephemeralContainerStatuses?: readonly ContainerStatus[];
  };
}

interface Condition {
  readonly type: string;
  readonly status: string;
  readonly lastTransitionTime?: string;
  readonly observedGeneration?: number;
}

interface PodMetadata {
  readonly name: string;
  readonly uid?: string;
  readonly resourceVersion?: string;
  readonly generation?: number;
  readonly generateName?: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly { readonly kind: string; readonly name: string; readonly controller?: boolean }[];
  readonly creationTimestamp?: string;
  readonly deletionTimestamp?: string;
}

export interface PodSpec {
  /** Limits for the pod as a whole. */
  readonly resources?: { readonly limits?: Readonly<Record<string, string>> };
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly ephemeralContainers?: readonly Container[];
  readonly volumes?: readonly {
    readonly name: string;
    readonly configMap?: { readonly name: string };
    readonly emptyDir?: object;
    readonly persistentVolumeClaim?: object;
  }[];
  readonly readinessGates?: readonly { readonly conditionType: string }[];
  readonly hostAliases?: readonly { readonly hostnames?: readonly string[] }[];
  readonly securityContext?: { readonly sysctls?: readonly { readonly name: string; readonly value: string }[] };
  readonly subdomain?: string;
  readonly nodeName?: string;
  readonly restartPolicy?: string;
  readonly terminationGracePeriodSeconds?: number;
}

export interface Container {
  readonly name: string;
  readonly image?: string;
  readonly args?: readonly string[];
  readonly lifecycle?: {
    readonly preStop?: {
      readonly sleep?: { readonly seconds: number };
      readonly exec?: { readonly command?: readonly string[] };
      readonly httpGet?: object;
    };
  };
  readonly command?: readonly string[];
  readonly envFrom?: readonly object[];
  readonly env?: readonly Variable[];
  readonly volumeMounts?: readonly {
    readonly name: string;
    readonly mountPath: string;
    readonly readOnly?: boolean;
    readonly subPath?: string;
    readonly subPathExpr?: string;
  }[];
  readonly resources?: {
    readonly limits?: Readonly<Record<string, string>>;
    readonly requests?: Readonly<Record<string, string>>;
  };
  readonly restartPolicy?: string;
  readonly restartPolicyRules?: readonly { readonly action?: string }[];
  readonly imagePullPolicy?: string;
  readonly securityContext?: object;
  readonly startupProbe?: Probe;
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
}

type Probe = Readonly<
  Partial<
    Record<'initialDelaySeconds' | 'periodSeconds' | 'timeoutSeconds' | 'successThreshold' | 'failureThreshold', number>
  >
> & {
  readonly exec?: { readonly command?: readonly string[] };
};

export interface Variable {
  readonly name: string;
  readonly value?: string;
  readonly valueFrom?: {
    readonly resourceFieldRef?: { readonly resource: string };
    readonly fieldRef?: { readonly fieldPath: string };
  };
}

export interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly image?: string;
  readonly imageID?: string;
  readonly ready?: boolean;
  readonly started?: boolean;
  readonly restartCount?: number;
  readonly lastState?: { readonly terminated?: { readonly startedAt?: string; readonly finishedAt?: string } };
  readonly state?: {
    readonly waiting?: { readonly reason?: string; readonly message?: string };
    readonly running?: { readonly startedAt?: string };
    readonly terminated?: { readonly exitCode?: number; readonly reason?: string; readonly message?: string };
  };
}

export { proxyName };

/** A native sidecar is an init container. */
export type ProxyList = 'initContainers' | 'containers';

export function proxyListOf({ spec }: Pod): ProxyList | undefined {
  return (['initContainers', 'containers'] as const).find((list) => spec[list]?.some(({ name }) => name === proxyName));
}

export function proxyOf({ spec }: Pod): Container | undefined {
  return [...(spec.initContainers ?? []), ...spec.containers].find(({ name }) => name === proxyName);
}

export function isGateway(pod: Pod): boolean {
  return proxyOf(pod)?.args?.includes('router') === true;
}

export function proxyStatusOf({ status = {} }: Pod): ContainerStatus | undefined {
  const all = [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
  return all.find(({ name }) => name === proxyName);
}

export function bridgeStatusOf({ status }: Pod, name: string): ContainerStatus | undefined {
  return status?.ephemeralContainerStatuses?.find((each) => each.name === name);
}

/** How a bridge has ended; undefined if it has not. */
export function endOfBridge(pod: Pod, name: string): string | undefined {
  const end = bridgeStatusOf(pod, name)?.state?.terminated;
  if (end?.reason === 'OOMKilled')
    return 'the pod ran out of memory with two proxies, and may have lost requests. Raise its memory limit before you try again';
  return end && `the new proxy ended with exit code ${end.exitCode}${end.message ? `: ${end.message}` : ''}`;
}

export const bridgePrefix = 'fairway-proxy-';

/** The bridges that have not ended. */
export function bridgesOf(pod: Pod): readonly Container[] {
  const ended = namesIn(pod, 'terminated');
  return (pod.spec.ephemeralContainers ?? []).filter(({ name }) => name.startsWith(bridgePrefix) && !ended.has(name));
}

/** A bridge whose image cannot be pulled stays listed without an effect. */
export function runningBridges(pod: Pod): readonly Container[] {
  const running = namesIn(pod, 'running');
  return bridgesOf(pod).filter(({ name }) => running.has(name));
}

/** The ephemeral containers in a state. A pod can have thousands. */
function namesIn({ status }: Pod, state: 'running' | 'terminated'): ReadonlySet<string> {
  const found = status?.ephemeralContainerStatuses?.filter((each) => each.state?.[state] !== undefined);
  return new Set(found?.map(({ name }) => name));
}

/** Whether a move of the pod has begun and not ended. */
export function hasRunningBridge(pod: Pod): boolean {
  return runningBridges(pod).length > 0;
}

export function isPodReady({ status }: Pod): boolean {
  return status?.conditions?.some(({ type, status: value }) => type === 'Ready' && value === 'True') === true;
}

/** Whether all containers have ended, and none restarts. */
export function hasEnded({ status }: Pod): boolean {
  return status?.phase === 'Succeeded' || status?.phase === 'Failed';
}

export function isDeleted({ metadata }: Pick<Pod, 'metadata'>): boolean {
  return metadata.deletionTimestamp !== undefined;
}

/** Whether the pod has ended or is being deleted. */
export function isOver(pod: Pod): boolean {
  return isDeleted(pod) || hasEnded(pod);
}
