// Computes one container's status from the runtime's records and the status before: its state, and lastState and restartCount also if records are
// missing (kubelet_pods.go, convertToAPIContainerStatuses).

import type { Instance, RuntimeRecords, StartError } from '../machine/state.ts';
import type { ContainerState, ContainerStatus, TerminatedState } from '../pod.ts';
import type { ContainerEntry, PodContainers } from '../pod-containers.ts';
import { type RestartGates, shouldStart } from '../restart/restart-policy.ts';
import { newestRun } from '../runtime-records.ts';
import { restartingAll } from './phase.ts';

export interface StatusContext {
  readonly containers: PodContainers;
  readonly records: RuntimeRecords;
  readonly previousOf: (container: string) => ContainerStatus | undefined;
  readonly startErrorOf: (container: string) => StartError | undefined;
  readonly deleting: boolean;
  /** RestartAllContainers is in progress, according to the records or the status before. */
  readonly restartAll: boolean;
  /** A main container has been started in the active sandbox. */
  readonly mainStarted: boolean;
  readonly gates: RestartGates & {
    readonly ContainerStopSignals: boolean;
    readonly ChangeContainerStatusOnKubeletRestart: boolean;
  };
}

export const statusUnknown = 'ContainerStatusUnknown';
export const goneAtTermination = 'The container could not be located when the pod was terminated';
const goneAtDeletion = 'The container could not be located when the pod was deleted.  The container used to be Running';
const initRecordGone =
  'Unable to get init container status from container runtime and pod has been initialized, treat it as exited normally';
const restartedByRule = 'The container is removed because RestartAllContainers in place';

/** `ready` and `started` are those of the status before; readiness.ts updates them with the probes' results. */
export function containerStatus(entry: ContainerEntry, context: StatusContext): ContainerStatus {
  const { name } = entry.container;
  const previous = context.previousOf(name);
  const newest = newestRun(context.records, name);
  const status =
    newest === undefined ? withoutRecord(entry, previous, context) : withRecord(entry, newest, previous, context);
  return asWaiting(entry, status, context);
}

function blank({ container, role }: ContainerEntry, containers: PodContainers): ContainerStatus {
  const reason = containers.inits.length > 0 && role !== 'ephemeral' ? 'PodInitializing' : 'ContainerCreating';
  return {
    name: container.name,
    image: container.image,
    state: { waiting: { reason } },
    restartCount: 0,
    ready: false,
    started: false,
  };
}

function withoutRecord(
  entry: ContainerEntry,
  previous: ContainerStatus | undefined,
  context: StatusContext,
): ContainerStatus {
  if (context.restartAll && entry.role !== 'ephemeral' && hasRun(previous)) return restartingStatus(previous);
  if (previous?.state.terminated) return previous;
  const empty = blank(entry, context.containers);
  if (entry.role === 'init' && context.mainStarted) {
    return {
      ...empty,
      ...carried(previous),
      state: { terminated: { exitCode: 0, reason: 'Completed', message: initRecordGone } },
    };
  }
  if (!previous?.state.running) return { ...empty, ...carried(previous) };
  return {
    ...empty,
    restartCount: previous.restartCount + (context.deleting ? 0 : 1),
    lastState: { terminated: { exitCode: 137, reason: statusUnknown, message: goneAtDeletion } },
  };
}

function carried(previous: ContainerStatus | undefined): Partial<ContainerStatus> {
  return previous === undefined ? {} : { restartCount: previous.restartCount, lastState: previous.lastState };
}

/** The container had a record until now: it ran, ended, or waited after a failed start. */
function hasRun(previous: ContainerStatus | undefined): previous is ContainerStatus {
  if (previous === undefined) return false;
  const { waiting } = previous.state;
  if (waiting === undefined) return true;
  return previous.lastState?.terminated !== undefined && !waitsFirst(waiting.reason);
}

function waitsFirst(reason: string | undefined): boolean {
  return reason === 'PodInitializing' || reason === 'ContainerCreating';
}

/** RestartAllContainers has removed the container, and it has not started again. The restart is counted once. */
function restartingStatus(previous: ContainerStatus): ContainerStatus {
  if (previous.state.waiting?.reason === restartingAll) return previous;
  return {
    ...previous,
    containerID: undefined,
    restartCount: previous.restartCount + 1,
    started: false,
    state: { waiting: { reason: restartingAll, message: restartedByRule } },
    lastState: { terminated: { exitCode: 137, reason: restartingAll, message: restartedByRule } },
  };
}

function withRecord(
  entry: ContainerEntry,
  newest: Instance,
  previous: ContainerStatus | undefined,
  context: StatusContext,
): ContainerStatus {
  const id = newest.containerID ?? newest.id;
  const isNewRun = previous !== undefined && previous.containerID !== id;
  const endedBefore = isNewRun ? previous.state.terminated : undefined;
  const state = stateOf(newest, previous);
  return {
    name: newest.container,
    image: entry.container.image,
    containerID: id,
    state,
    lastState:
      lastStateOf(context.records, newest) ?? (endedBefore ? { terminated: endedBefore } : previous?.lastState),
    restartCount: Math.max(
      newest.restartCount,
      previous === undefined ? 0 : previous.restartCount + (endedBefore === undefined ? 0 : 1),
    ),
    ready: false,
    started:
      state.running !== undefined &&
      previous?.started === true &&
      (!isNewRun || !context.gates.ChangeContainerStatusOnKubeletRestart),
    stopSignal: context.gates.ContainerStopSignals ? entry.container.lifecycle?.stopSignal : undefined,
    allocatedResources: previous?.allocatedResources,
    resources: newest.state === 'running' ? newest.resources : previous?.resources,
  };
}

/** The state of the run before the newest one; undefined: there is no record of it. */
function lastStateOf(records: RuntimeRecords, newest: Instance): ContainerState | undefined {
  const older = secondRun(records, newest);
  return older && stateOf(older, undefined);
}

function secondRun(records: RuntimeRecords, newest: Instance): Instance | undefined {
  let seen = 0;
  for (const instance of records.instances)
    if (instance.container === newest.container && seen++ === 1) return instance;
  return undefined;
}

function stateOf(run: Instance, previous: ContainerStatus | undefined): ContainerState {
  if (run.state === 'running') return { running: { startedAt: wholeSecond(run.startedAtMs) } };
  if (run.state === 'exited') return { terminated: terminated(run) };
  return run.state === 'unknown' && previous?.state.running
    ? { terminated: { exitCode: 137, reason: statusUnknown, message: goneAtTermination } }
    : { waiting: {} };
}

function terminated(run: Instance): TerminatedState {
  return {
    exitCode: run.exitCode,
    signal: run.signal,
    reason: run.reason,
    message: run.message,
    startedAt: wholeSecond(run.startedAtMs),
    finishedAt: wholeSecond(run.finishedAtMs),
    containerID: run.containerID ?? run.id,
  };
}

/** The API keeps times to the second. */
export function wholeSecond(ms: number): number {
  return Math.floor(ms / 1000) * 1000;
}

/**
 * A container that could not be started shows `waiting`, and its terminated state becomes `lastState`. An init container or sidecar that exited
 * with 0 stays terminated.
 */
function asWaiting(entry: ContainerEntry, status: ContainerStatus, context: StatusContext): ContainerStatus {
  const error = context.startErrorOf(entry.container.name);
  if (error === undefined || entry.role === 'ephemeral') return status;
  const newest = newestRun(context.records, entry.container.name);
  if (entry.role !== 'main' && newest?.state === 'exited' && newest.exitCode === 0) return status;
  const question = {
    container: entry.container,
    podPolicy: context.containers.restartPolicy,
    newest,
    deleting: context.deleting,
  };
  if (!shouldStart(question, context.gates)) return status;
  return {
    ...status,
    state: { waiting: { reason: error.reason, message: error.message } },
    lastState: status.state.terminated ? { terminated: status.state.terminated } : status.lastState,
    started: false,
  };
}
