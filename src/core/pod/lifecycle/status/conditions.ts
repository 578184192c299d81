// The pod conditions that the kubelet owns, each computed from container statuses and phase (kubelet: status/generate.go). Reasons and messages
// equal the kubelet's. `withTransitionTime` adds the time of a change.

import type { ContainerStatus, PodCondition, PodPhase } from '../pod.ts';
import type { ContainerEntry, PodContainers } from '../pod-containers.ts';
import type { SandboxCheck } from '../sync/sandbox.ts';

/** `statusOf` is undefined if the kubelet has no statuses yet. */
export interface ConditionInput {
  readonly containers: PodContainers;
  readonly statusOf: ((container: string) => ContainerStatus | undefined) | undefined;
  readonly phase: PodPhase;
}

const trueCondition = (type: string): PodCondition => ({ type, status: 'True' });
const falseCondition = (type: string, reason: string, message?: string): PodCondition => ({
  type,
  status: 'False',
  reason,
  message,
});

export const podScheduled: PodCondition = trueCondition('PodScheduled');

export function containersReady(input: ConditionInput): PodCondition {
  return readyOf('ContainersReady', input);
}

function readyOf(type: string, { containers, statusOf, phase }: ConditionInput): PodCondition {
  if (statusOf === undefined) return falseCondition(type, 'UnknownContainerStatuses');
  const unknown: string[] = [];
  const unready: string[] = [];
  const look = ({ container: { name } }: ContainerEntry) => {
    const status = statusOf(name);
    if (status === undefined) unknown.push(name);
    else if (!status.ready) unready.push(name);
  };
  for (const entry of containers.inits) if (entry.role === 'sidecar') look(entry);
  for (const entry of containers.mains) look(entry);
  if (phase === 'Succeeded' && unknown.length === 0) return falseCondition(type, 'PodCompleted');
  if (phase === 'Failed') return falseCondition(type, 'PodFailed');
  if (unknown.length + unready.length === 0) return trueCondition(type);
  const messages = [...named('unknown', unknown), ...named('unready', unready)];
  return falseCondition(type, 'ContainersNotReady', messages.join(', '));
}

function named(what: string, names: readonly string[]): readonly string[] {
  return names.length === 0 ? [] : [`containers with ${what} status: [${names.join(' ')}]`];
}

/** True if all containers are ready and the API object has a True condition for each readiness gate. */
export function ready(
  input: ConditionInput,
  gates: readonly { readonly conditionType: string }[] | undefined,
  apiConditions: readonly PodCondition[],
): PodCondition {
  const containers = readyOf('Ready', input);
  if (containers.status !== 'True' || gates === undefined) return containers;
  const messages = gates.flatMap(({ conditionType }) => {
    const condition = apiConditions.find(({ type }) => type === conditionType);
    if (condition === undefined) {
      return [`corresponding condition of pod readiness gate "${conditionType}" does not exist.`];
    }
    if (condition.status === 'True') return [];
    return [`the status of pod readiness gate "${conditionType}" is not "True", but ${condition.status}`];
  });
  return messages.length === 0 ? containers : falseCondition('Ready', 'ReadinessGatesNotReady', messages.join(', '));
}

export function initialized({ containers, statusOf, phase }: ConditionInput): PodCondition {
  const type = 'Initialized';
  if (statusOf === undefined && containers.inits.length > 0) return falseCondition(type, 'UnknownContainerStatuses');
  const unknown: string[] = [];
  const incomplete: string[] = [];
  for (const { container, role } of containers.inits) {
    const status = statusOf?.(container.name);
    if (status === undefined) unknown.push(container.name);
    else if (role === 'sidecar' ? !status.started : !status.ready) incomplete.push(container.name);
  }
  if (phase === 'Succeeded' && unknown.length === 0) return { type, status: 'True', reason: 'PodCompleted' };
  if (unknown.length + incomplete.length === 0 || anyMainRan(containers, statusOf)) return trueCondition(type);
  const messages = [...named('unknown', unknown), ...named('incomplete', incomplete)];
  return falseCondition(type, 'ContainersNotInitialized', messages.join(', '));
}

/** If a main container has run, the pod was initialized, even if the records of its init containers are gone. */
function anyMainRan(containers: PodContainers, statusOf: ConditionInput['statusOf']): boolean {
  return containers.mains.some(({ container }) => {
    const status = statusOf?.(container.name);
    if (status === undefined) return false;
    return status.state.running || status.state.terminated || status.lastState?.terminated;
  });
}

export function readyToStartContainers(sandbox: SandboxCheck): PodCondition {
  const type = 'PodReadyToStartContainers';
  return sandbox.needed ? falseCondition(type, 'PodSandboxNotReady', sandbox.reason) : trueCondition(type);
}

export interface RestartAllInput {
  /** The condition's type (see Policy). */
  readonly type: string;
  readonly old: PodCondition | undefined;
  /** A container's exit code triggered the restart, or the condition is True already. */
  readonly due: boolean;
  /** The runtime still has records of main or init containers. */
  readonly recordsExist: boolean;
  readonly phase: PodPhase;
}

/** True from the exit that triggers the restart until all records are removed. */
export function allContainersRestarting({ type, old, due, recordsExist, phase }: RestartAllInput): PodCondition {
  if (phase === 'Failed') return falseCondition(type, 'PodFailed');
  if (phase === 'Succeeded') return falseCondition(type, 'PodCompleted');
  if (!due || !recordsExist) return { type, status: 'False' };
  if (old?.status === 'True') return { type, status: 'True', reason: old.reason, message: old.message };
  return {
    type,
    status: 'True',
    reason: 'RestartAllContainersStarted',
    message: 'container exited with restart policy rule',
  };
}

/** The time, in whole seconds, changes only with the condition's status. */
export function withTransitionTime(
  condition: PodCondition,
  old: PodCondition | undefined,
  { nowMs, generation }: { readonly nowMs: number; readonly generation: number | undefined },
): PodCondition {
  const same = old !== undefined && old.status === condition.status;
  const lastTransitionTime = same ? old.lastTransitionTime : Math.floor(nowMs / 1000) * 1000;
  const kept = same && old.reason === condition.reason && old.message === condition.message;
  if (kept && old.observedGeneration === generation) return old;
  const { type, status, reason, message } = condition;
  return { type, status, reason, message, lastTransitionTime, observedGeneration: generation };
}
