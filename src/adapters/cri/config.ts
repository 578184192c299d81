// Builds CRI's configuration of a pod's sandbox and of its containers, with the kubelet's defaults for masked paths,
// read-only paths and seccomp.

import { join } from 'node:path';
import type { MessageInitShape } from '@bufbuild/protobuf';
import { z } from 'zod';
import type { ContainerConfig } from '../../core/pod/container/index.ts';
import type { Container } from '../../core/pod/lifecycle/index.ts';
import type { PodOnNode } from '../../ports/pod-node.ts';
import type { BindMount } from '../pod-runtime/volumes.ts';
import {
  type ContainerConfigSchema,
  type LinuxContainerSecurityContextSchema,
  NamespaceMode,
  type PodSandboxConfigSchema,
  SecurityProfile_ProfileType as Seccomp,
  Signal,
} from './generated/api_pb.js';
import { resourcesOf } from './resources.ts';

export type SandboxConfig = MessageInitShape<typeof PodSandboxConfigSchema>;

export interface SandboxOptions {
  readonly attempt: number;
  readonly logFolder: string;
  readonly labels: Readonly<Record<string, string>>;
}

export interface RunOptions {
  readonly pod: PodOnNode;
  readonly container: Container;
  /** Unique within the pod. */
  readonly attempt: number;
  readonly restartCount: number;
  readonly mounts: readonly BindMount[];
  readonly labels: Readonly<Record<string, string>>;
  /** The runtime's id of the container whose PID namespace this container joins. */
  readonly targetId: string | undefined;
}

const security = z.looseObject({
  privileged: z.boolean().default(false),
  allowPrivilegeEscalation: z.boolean().default(true),
  readOnlyRootFilesystem: z.boolean().default(false),
  capabilities: z
    .looseObject({ add: z.array(z.string()).default([]), drop: z.array(z.string()).default([]) })
    .optional(),
  seccompProfile: z.looseObject({ type: z.string(), localhostProfile: z.string().default('') }).optional(),
});
type Security = z.output<typeof security>;

const maskedPaths = [
  '/proc/asound',
  '/proc/acpi',
  '/proc/interrupts',
  '/proc/kcore',
  '/proc/keys',
  '/proc/latency_stats',
  '/proc/timer_list',
  '/proc/timer_stats',
  '/proc/sched_debug',
  '/proc/scsi',
  '/sys/firmware',
  '/sys/devices/virtual/powercap',
];
const readOnlyPaths = ['/proc/bus', '/proc/fs', '/proc/irq', '/proc/sys', '/proc/sysrq-trigger'];

export function sandboxConfig(pod: PodOnNode, { attempt, logFolder, labels }: SandboxOptions): SandboxConfig {
  const { name, namespace, uid, hostNetwork } = pod;
  return {
    metadata: { name, namespace, uid, attempt },
    hostname: hostNetwork ? '' : pod.hostname,
    logDirectory: logFolder,
    labels: { ...pod.labels, ...podLabels(pod), ...labels },
    linux: {
      securityContext: {
        namespaceOptions: namespacesOf(pod),
        privileged: pod.isPrivileged === true,
        seccomp: { profileType: Seccomp.RuntimeDefault },
      },
    },
  };
}

export function runConfig(
  config: ContainerConfig,
  options: RunOptions,
): MessageInitShape<typeof ContainerConfigSchema> {
  const { pod, container, attempt, restartCount, labels } = options;
  return {
    metadata: { name: config.name, attempt },
    image: { image: config.image, userSpecifiedImage: config.image },
    command: [...config.command],
    args: [...config.args],
    workingDir: config.workingDir ?? '',
    envs: config.env.map(([key, value]) => ({ key, value: Buffer.from(value) })),
    mounts: options.mounts.map(({ source, target, readOnly }) => ({
      hostPath: source,
      containerPath: target,
      readonly: readOnly,
    })),
    labels: { ...podLabels(pod), 'io.kubernetes.container.name': config.name, ...labels },
    annotations: { 'io.kubernetes.container.restartCount': String(restartCount) },
    logPath: logPath(config.name, restartCount),
    stopSignal: stopSignal(container),
    linux: { resources: resourcesOf(container.resources ?? {}), securityContext: securityContext(config, options) },
  };
}

/** Relative to the pod's log folder. */
export function logPath(container: string, restartCount: number): string {
  return join(container, `${restartCount}.log`);
}

/** The kubelet's labels, which other CRI tools (such as crictl) use to show pods. */
function podLabels({ name, namespace, uid }: PodOnNode): Readonly<Record<string, string>> {
  return { 'io.kubernetes.pod.name': name, 'io.kubernetes.pod.namespace': namespace, 'io.kubernetes.pod.uid': uid };
}

function namespacesOf({ hostNetwork }: PodOnNode) {
  return {
    network: hostNetwork ? NamespaceMode.NODE : NamespaceMode.POD,
    pid: NamespaceMode.CONTAINER,
    ipc: NamespaceMode.POD,
  };
}

function stopSignal({ lifecycle }: Container): Signal {
  const name = lifecycle?.stopSignal;
  return name === undefined ? Signal.RUNTIME_DEFAULT : Signal[name as keyof typeof Signal];
}

function securityContext(
  { user }: ContainerConfig,
  { pod, container, targetId }: RunOptions,
): MessageInitShape<typeof LinuxContainerSecurityContextSchema> {
  const settings = security.parse(container['securityContext'] ?? {});
  const target = targetId === undefined ? {} : { pid: NamespaceMode.TARGET, targetId };
  return {
    ...(user.uid === undefined ? {} : { runAsUser: { value: BigInt(user.uid) } }),
    ...(user.gid === undefined ? {} : { runAsGroup: { value: BigInt(user.gid) } }),
    supplementalGroups: user.groups.map(BigInt),
    privileged: settings.privileged,
    noNewPrivs: !settings.allowPrivilegeEscalation,
    readonlyRootfs: settings.readOnlyRootFilesystem,
    capabilities: {
      addCapabilities: settings.capabilities?.add ?? [],
      dropCapabilities: settings.capabilities?.drop ?? [],
    },
    namespaceOptions: { ...namespacesOf(pod), ...target },
    maskedPaths: settings.privileged ? [] : maskedPaths,
    readonlyPaths: settings.privileged ? [] : readOnlyPaths,
    seccomp: seccompOf(settings),
  };
}

function seccompOf({ privileged, seccompProfile }: Security) {
  if (privileged || seccompProfile?.type === 'Unconfined') return { profileType: Seccomp.Unconfined };
  if (seccompProfile?.type !== 'Localhost') return { profileType: Seccomp.RuntimeDefault };
  return {
    profileType: Seccomp.Localhost,
    localhostRef: join('/var/lib/kubelet/seccomp', seccompProfile.localhostProfile),
  };
}
