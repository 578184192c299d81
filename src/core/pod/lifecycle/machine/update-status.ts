// Updates the pod's status: computes it, checks it, caches it and writes it to the API. Every change of the API object goes through `writeApi`.

import { lazyIndex } from '../../../std/lazy-index.ts';
import type { ContainerStatus, Pod, PodCondition, PodStatus } from '../pod.ts';
import type { ContainerEntry } from '../pod-containers.ts';
import { containersReady, ready, readyToStartContainers, withTransitionTime } from '../status/conditions.ts';
import { illegalRegression, isTerminal, mergedStatus } from '../status/merge-status.ts';
import { podStatus } from '../status/pod-status.ts';
import { type RunProbeResults, withReadiness } from '../status/readiness.ts';
import { samePodStatus } from '../status/same-status.ts';
import { isTrue, statusLookup } from '../status/status-lookup.ts';
import { checkSandbox } from '../sync/sandbox.ts';
import type { InstanceId, ProbeKind } from './effect.ts';
import { triggerReadiness, updateProbeWorkers } from './probe-workers.ts';
import { resizeConditions } from './resize-containers.ts';
import type { Instance, ProbeResult, ProbeWorker } from './state.ts';
import { containers, emitEvent, requestSync, type TransitionContext } from './transition-context.ts';

/** Computes the pod's status and updates the cache and the API with it. Returns the computed status, even if it was not written. */
export function refreshStatus(context: TransitionContext, { terminal }: { readonly terminal: boolean }): PodStatus {
  const { state, policy, nowMs } = context;
  const computed = podStatus({
    policy,
    api: state.api,
    cached: state.cached,
    records: state.runtime,
    startErrors: state.startErrors,
    probeResultsOf: (entry, run) => probeResultsOf(context, entry, run),
    terminal,
    isStatic: isStatic(state.api),
    forcedPhase: forcedPhase(context),
    disruption: kubeletDisruption(context),
    resizeConditions: resizeConditions(context),
    nowMs,
  });
  const before = statusLookup(state.cached);
  setStatus(context, computed);
  triggerReadiness(context, before);
  return computed;
}

export function isStatic({ metadata }: Pod): boolean {
  const source = metadata.annotations?.['kubernetes.io/config.source'];
  return source !== undefined && source !== 'api';
}

function forcedPhase(context: TransitionContext) {
  const { termination, worker, cached } = context.state;
  if (termination?.reason === undefined || worker === 'syncing') return deadlinePhase(context);
  if (termination.keepsSuccess && cached.phase === 'Succeeded') return undefined;
  return { phase: 'Failed' as const, reason: termination.reason, message: termination.message };
}

const deadlineMessage = 'Pod was active on the node longer than the specified deadline';

/**
 * After its activeDeadlineSeconds each sync computes the phase Failed and emits an event. A pod that ended before the deadline keeps its phase.
 */
function deadlinePhase(context: TransitionContext) {
  const { phase, reason } = context.state.cached;
  if (context.nowMs < deadlineMs(context) || (isTerminal(phase) && reason !== 'DeadlineExceeded')) return undefined;
  emitEvent(context, { type: 'Normal', reason: 'DeadlineExceeded', message: deadlineMessage });
  return { phase: 'Failed' as const, reason: 'DeadlineExceeded', message: deadlineMessage };
}

/** When activeDeadlineSeconds are over; Infinity: there is no deadline. */
export function deadlineMs({ state }: TransitionContext): number {
  const { activeDeadlineSeconds } = state.api.spec;
  const { startTime } = state.cached;
  if (activeDeadlineSeconds === undefined || startTime === undefined) return Number.POSITIVE_INFINITY;
  return startTime + activeDeadlineSeconds * 1000;
}

function kubeletDisruption({ state }: TransitionContext): readonly PodCondition[] {
  const { termination } = state;
  if (!termination?.disruptionTarget) return [];
  return [{ type: 'DisruptionTarget', status: 'True', reason: 'TerminationByKubelet', message: termination.message }];
}

const ofRun = lazyIndex(({ instance }: ProbeWorker) => instance);

/** The result of a container's probe; undefined: there is no result yet, or no such probe. */
export function probeResultOf(
  probes: readonly ProbeWorker[],
  run: InstanceId,
  kind: ProbeKind,
): ProbeResult | undefined {
  return ofRun(probes, run).find((worker) => worker.instance === run && worker.kind === kind)?.published;
}

export function probeResultsOf(
  { state, policy }: TransitionContext,
  entry: ContainerEntry,
  run: InstanceId,
): RunProbeResults {
  let startup: RunProbeResults['startup'];
  let readiness: RunProbeResults['readiness'];
  for (const worker of ofRun(state.probes, run)) {
    if (worker.instance !== run || worker.container !== entry.container.name) continue;
    if (worker.kind === 'startup') startup = worker.published;
    else if (worker.kind === 'readiness') readiness = worker.published;
  }
  const keepsStarted = !policy.gates.ChangeContainerStatusOnKubeletRestart;
  return { startup, readiness, keepsStarted, beforeRestart: state.flagsBeforeRestart[run] };
}

/** Caches the status and writes it, unless it shows an ended container as running that must not restart. */
export function setStatus(context: TransitionContext, computed: PodStatus): void {
  const { state } = context;
  if (!samePodStatus(state.cached, computed)) {
    const oldOf = statusLookup(state.cached);
    const newOf = statusLookup(computed);
    if (illegalRegression({ containers: containers(context), oldOf, newOf, gates: context.policy.gates }) !== undefined)
      return;
    state.cached = computed;
    writeStatus(context);
  }
  updateProbeWorkers(context);
}

/** Merges the cached status into the API's and writes the result if it differs. */
export function writeStatus(context: TransitionContext): void {
  const { state } = context;
  const mayStillRun = state.worker === 'syncing' || state.worker === 'terminating';
  const status = mergedStatus(state.api.status, state.cached, mayStillRun);
  if (!samePodStatus(state.api.status, status)) writeApi(context, { ...state.api, status }, 'status');
}

export function writeApi(context: TransitionContext, pod: Pod, why: string): void {
  if (context.state.gone) return;
  context.state.api = pod;
  context.effects.push({ kind: 'pod', type: 'MODIFIED', pod, why });
}

/** Deletes the API object. */
export function removeApi(context: TransitionContext, why: string): void {
  if (context.state.gone) return;
  context.state.gone = true;
  context.effects.push({ kind: 'pod', type: 'DELETED', pod: context.state.api, why });
}

/** Updates the condition PodReadyToStartContainers as soon as the sandbox exists, before images are pulled. */
export function markReadyToStart(context: TransitionContext): void {
  const { state, policy, nowMs } = context;
  if (!policy.gates.PodReadyToStartContainersCondition) return;
  const condition = readyToStartContainers(checkSandbox(state.runtime.sandboxes, state.api.spec.hostNetwork ?? false));
  const generation = state.cached.observedGeneration;
  const conditions = state.cached.conditions.map((old) =>
    old.type === condition.type ? withTransitionTime(condition, old, { nowMs, generation }) : old,
  );
  setStatus(context, { ...state.cached, podIP: state.runtime.sandboxes[0]?.ip ?? state.cached.podIP, conditions });
}

export function isRestartingAll({ state, policy }: TransitionContext): boolean {
  return isTrue(state.cached.conditions, policy.restartAllCondition);
}

/**
 * A probe's result changed: updates the container's flags and, for readiness, the conditions at once, and requests a sync. After the success of
 * a startup probe the container is `started` at once, but `ready` only after that sync.
 */
export function probeChanged(context: TransitionContext, kind: ProbeKind): void {
  const { state } = context;
  if (state.worker === 'syncing') requestSync(context, context.nowMs);
  const flagged = (entries: readonly ContainerEntry[], statuses: readonly ContainerStatus[] | undefined) =>
    statuses?.map((status, index) => {
      const now = withFlags(context, entries[index]!, status);
      return kind === 'startup' && now !== status ? { ...status, started: now.started } : now;
    });
  const { inits, mains } = containers(context);
  const initContainerStatuses = flagged(inits, state.cached.initContainerStatuses);
  const containerStatuses = flagged(mains, state.cached.containerStatuses);
  const status = { ...state.cached, initContainerStatuses, containerStatuses };
  setStatus(context, kind === 'startup' ? status : { ...status, conditions: readyConditions(context, status) });
}

const shownID = ({ containerID, id }: Instance) => containerID ?? id;
const withID = lazyIndex(shownID);

function withFlags(context: TransitionContext, entry: ContainerEntry, status: ContainerStatus): ContainerStatus {
  const { instances } = context.state.runtime;
  const run = withID(instances, status.containerID ?? '').find((each) => shownID(each) === status.containerID);
  return run === undefined ? status : withReadiness(entry, status, probeResultsOf(context, entry, run.id));
}

function readyConditions(context: TransitionContext, status: PodStatus): readonly PodCondition[] {
  const { api } = context.state;
  const about = { containers: containers(context), statusOf: statusLookup(status), phase: status.phase };
  const generation = status.observedGeneration;
  return status.conditions.map((old) => {
    if (old.type !== 'Ready' && old.type !== 'ContainersReady') return old;
    const now =
      old.type === 'Ready' ? ready(about, api.spec.readinessGates, api.status.conditions) : containersReady(about);
    return withTransitionTime(now, old, { nowMs: context.nowMs, generation });
  });
}
