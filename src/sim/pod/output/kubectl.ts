// The columns READY, STATUS and RESTARTS of `kubectl get pods`, computed as the API server does.
import type { Container, ContainerStatus, Pod } from '../../../core/pod/lifecycle/index.ts';
import { lazyIndex } from '../../../core/std/lazy-index.ts';

export interface Columns {
  /** Ready containers of all main containers and sidecars: `2/3`. */
  readonly ready: string;
  /** `Running`, `Init:0/2`, `CrashLoopBackOff`, `Terminating`, … */
  readonly status: string;
  readonly restarts: number;
}

export function columnsOf(pod: Pod): Columns {
  const { containers, initContainers = [] } = pod.spec;
  const inits = statusesOf(initContainers, pod.status.initContainerStatuses);
  const mains = statusesOf(containers, pod.status.containerStatuses);
  const sidecars = inits.filter(({ container }) => container.restartPolicy === 'Always');
  const counted = [...sidecars, ...mains];
  const initializing = initStatus(inits);
  const isStarting = initializing !== undefined && !isInitialized(pod);
  return {
    ready: `${counted.filter(({ status }) => status?.ready === true).length}/${counted.length}`,
    status: deletionStatus(pod) ?? (isStarting ? initializing : undefined) ?? mainStatus(pod, mains),
    restarts: (isStarting ? inits : counted).reduce((sum, { status }) => sum + (status?.restartCount ?? 0), 0),
  };
}

interface ContainerWithStatus {
  readonly container: Container;
  readonly status: ContainerStatus | undefined;
}

const ofName = lazyIndex(({ name }: ContainerStatus) => name);

function statusesOf(
  containers: readonly Container[],
  statuses: readonly ContainerStatus[] = [],
): readonly ContainerWithStatus[] {
  return containers.map((container) => {
    const status = ofName(statuses, container.name).find(({ name }) => name === container.name);
    return { container, status };
  });
}

function deletionStatus(pod: Pod): string | undefined {
  const { phase, reason } = pod.status;
  if (pod.metadata.deletionTimestamp === undefined) return undefined;
  if (reason === 'NodeLost') return 'Unknown';
  return phase === 'Succeeded' || phase === 'Failed' ? undefined : 'Terminating';
}

function isInitialized(pod: Pod): boolean {
  return pod.status.conditions.some(({ type, status }) => type === 'Initialized' && status === 'True');
}

/** The status of the first init container that has not completed. A sidecar is treated as completed when it has started. */
function initStatus(inits: readonly ContainerWithStatus[]): string | undefined {
  const index = inits.findIndex(({ container, status }) => !isComplete(container, status));
  const status = inits[index]?.status;
  if (index === -1) return undefined;
  const { terminated, waiting } = status?.state ?? {};
  if (terminated !== undefined)
    return terminated.reason === undefined ? `Init:ExitCode:${terminated.exitCode}` : `Init:${terminated.reason}`;
  if (waiting?.reason !== undefined && waiting.reason !== 'PodInitializing') return `Init:${waiting.reason}`;
  return `Init:${index}/${inits.length}`;
}

function isComplete(container: Container, status: ContainerStatus | undefined): boolean {
  return container.restartPolicy === 'Always' ? status?.started === true : status?.state.terminated?.exitCode === 0;
}

function mainStatus(pod: Pod, mains: readonly ContainerWithStatus[]): string {
  const { phase, reason, conditions } = pod.status;
  const gated = conditions.some(
    (condition) => condition.type === 'PodScheduled' && condition.reason === 'SchedulingGated',
  );
  const containerText = mains.map(({ status }) => containerStatus(status)).find((text) => text !== undefined);
  const running = mains.some(({ status }) => status?.ready === true && status.state.running !== undefined);
  if (containerText !== 'Completed') return containerText ?? (gated ? 'SchedulingGated' : (reason ?? phase));
  if (running && isReady(pod)) return 'Running';
  const failed = mains.find(({ status }) => (status?.state.terminated?.exitCode ?? 0) !== 0);
  return containerStatus(failed?.status) ?? (running ? 'NotReady' : containerText);
}

function containerStatus(status: ContainerStatus | undefined): string | undefined {
  const { waiting, terminated } = status?.state ?? {};
  if (waiting?.reason !== undefined) return waiting.reason;
  if (terminated === undefined) return undefined;
  if (terminated.reason !== undefined) return terminated.reason;
  return terminated.signal === undefined ? `ExitCode:${terminated.exitCode}` : `Signal:${terminated.signal}`;
}

function isReady(pod: Pod): boolean {
  return pod.status.conditions.some(({ type, status }) => type === 'Ready' && status === 'True');
}
