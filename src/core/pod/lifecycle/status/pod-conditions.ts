// All conditions of a pod's status, in the API's order: those of other writers, then the kubelet's own (kubelet_pods.go, generateAPIPodStatus).
import type { RuntimeRecords } from '../machine/state.ts';
import type { Pod, PodCondition, PodStatus } from '../pod.ts';
import { podContainers } from '../pod-containers.ts';
import type { Policy } from '../policy.ts';
import { checkSandbox } from '../sync/sandbox.ts';
import {
  allContainersRestarting,
  containersReady,
  initialized,
  podScheduled,
  ready,
  readyToStartContainers,
  withTransitionTime,
} from './conditions.ts';
import { isKubeletCondition } from './merge-status.ts';
import { statusLookup } from './status-lookup.ts';

export interface PodConditionsInput {
  readonly policy: Policy;
  readonly api: Pod;
  /** The status that the kubelet computed before. */
  readonly cached: PodStatus;
  readonly records: RuntimeRecords;
  /** DisruptionTarget if the kubelet itself ends the pod. */
  readonly disruption: readonly PodCondition[];
  readonly resizeConditions: readonly PodCondition[];
  readonly nowMs: number;
}

/** `status` has the new phase and container statuses; `restartAll`: RestartAllContainers is in progress. */
export function podConditions(
  status: PodStatus,
  input: PodConditionsInput,
  restartAll: boolean,
): readonly PodCondition[] {
  const { api, cached, nowMs } = input;
  const others = api.status.conditions.filter(({ type }) => !isKubeletCondition(type) && type !== 'DisruptionTarget');
  const generation = status.observedGeneration;
  const computed = kubeletConditions(status, input, restartAll).map((condition) => {
    const old = findCondition(cached, condition.type) ?? findCondition(api.status, condition.type);
    return withTransitionTime(condition, old, { nowMs, generation });
  });
  return others.length === 0 ? computed : [...others, ...computed];
}

function kubeletConditions(status: PodStatus, input: PodConditionsInput, restartAll: boolean): readonly PodCondition[] {
  const { api, cached, records, policy } = input;
  const conditionInput = {
    containers: podContainers(api.spec),
    statusOf: statusLookup(status),
    phase: status.phase,
  };
  const sandbox = checkSandbox(records.sandboxes, api.spec.hostNetwork ?? false);
  return [
    ...input.resizeConditions,
    // The kubelet keeps its own DisruptionTarget; merge-status.ts keeps the API's.
    ...(input.disruption.length > 0
      ? input.disruption
      : cached.conditions.filter(({ type }) => type === 'DisruptionTarget')),
    ...(policy.gates.PodReadyToStartContainersCondition ? [readyToStartContainers(sandbox)] : []),
    initialized(conditionInput),
    ready(conditionInput, api.spec.readinessGates, api.status.conditions),
    containersReady(conditionInput),
    podScheduled,
    ...restartAllConditions(status, input, restartAll),
  ];
}

/** AllContainersRestarting, only for pods that have such a rule. */
function restartAllConditions(status: PodStatus, input: PodConditionsInput, due: boolean): readonly PodCondition[] {
  const { api, cached, records, policy } = input;
  const { hasRestartAllRule, byName } = podContainers(api.spec);
  if (!hasRestartAllRule || !policy.gates.RestartAllContainersOnContainerExits) return [];
  const type = policy.restartAllCondition;
  const recordsExist = records.instances.some(({ container }) => byName.get(container)?.role !== 'ephemeral');
  const old = findCondition(cached, type);
  return [allContainersRestarting({ type, old, due, recordsExist, phase: status.phase })];
}

function findCondition({ conditions }: PodStatus, type: string): PodCondition | undefined {
  return conditions.find((condition) => condition.type === type);
}
