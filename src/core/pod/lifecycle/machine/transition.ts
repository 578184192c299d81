// The state machine of a pod's lifecycle: `createPod` returns the first state, `transition` handles one input. container-runtime.ts describes how
// to drive it.

import { notNegative } from '../control-plane/deletion.ts';
import {
  defaultGraceSeconds,
  type ObjectMeta,
  type Pod,
  type PodCondition,
  type PodSpec,
  type PodStatus,
} from '../pod.ts';
import type { Policy } from '../policy.ts';
import { noRecords } from '../runtime-records.ts';
import { isTerminal } from '../status/merge-status.ts';
import { qosOf } from '../validate/qos.ts';
import {
  addEphemeralContainer,
  beginWork,
  bind,
  collect,
  deletePod,
  evictByApi,
  hasGates,
  removeCondition,
  setCondition,
  updateMetadata,
  updateSpec,
} from './api-changes.ts';
import type { Effect } from './effect.ts';
import type { Input } from './input.ts';
import { endPod, kubeletRestart, nodeLost, recreateMirror, reject, sourceRemoved } from './node-events.ts';
import { resetKeptStarted } from './probe-workers.ts';
import { handleRuntimeInput } from './runtime-answers.ts';
import type { PodState } from './state.ts';
import { nextPassMs, runDueWork } from './sync-pod.ts';
import { never, type TransitionContext } from './transition-context.ts';
import { isStatic, probeChanged, writeStatus } from './update-status.ts';

export type Transition = readonly [state: PodState, effects: readonly Effect[]];

export interface Manifest {
  readonly metadata: ObjectMeta;
  readonly spec: PodSpec;
}

/** The state right after the API server stored the pod. The manifest must be valid (see `specProblems`). */
export function createPod(policy: Policy, manifest: Manifest, nowMs: number): Transition {
  const context: TransitionContext = {
    policy,
    nowMs,
    state: firstState(policy, storedPod(manifest, nowMs)),
    effects: [],
  };
  context.effects.push({ kind: 'pod', type: 'ADDED', pod: context.state.api, why: 'create' });
  if (context.state.api.spec.nodeName !== undefined) beginWork(context);
  else if (policy.autoBind) bind(context, policy.nodeName);
  return finished(context);
}

/** Handles one input. `nowMs` must not be less than in the transition before. */
export function transition(policy: Policy, state: PodState, input: Input, nowMs: number): Transition {
  const context: TransitionContext = { policy, nowMs, state: { ...state }, effects: [] };
  handleInput(context, input);
  return finished(context);
}

function finished(context: TransitionContext): Transition {
  if (resetKeptStarted(context)) probeChanged(context, 'startup');
  runDueWork(context);
  context.state.wakeAtMs = nextWakeMs(context);
  return [context.state, context.effects];
}

function handleInput(context: TransitionContext, input: Input): void {
  switch (input.kind) {
    case 'tick':
      return;
    case 'bind':
      return bind(context, input.nodeName);
    case 'delete':
      return isStatic(context.state.api) ? recreateMirror(context) : deletePod(context, input.gracePeriodSeconds);
    case 'evictByApi':
      return evictByApi(context, input.gracePeriodSeconds);
    case 'updateSpec':
      return updateSpec(context, input.spec);
    case 'updateMetadata':
      return updateMetadata(context, input);
    case 'addEphemeralContainer':
      return addEphemeralContainer(context, input.container);
    case 'setCondition':
      return setCondition(context, input.condition);
    case 'removeCondition':
      return removeCondition(context, input.type);
    case 'endPod':
      return endPod(context, input);
    case 'reject':
      return reject(context, input);
    case 'kubeletRestart':
      return kubeletRestart(context);
    case 'sourceRemoved':
      return sourceRemoved(context);
    case 'nodeLost':
      return nodeLost(context);
    case 'nodeBack':
      return writeStatus(context);
    case 'collect':
      return collect(context, input.disruptionTarget);
    default:
      return handleRuntimeInput(context, input);
  }
}

/** The object with the API server's defaults. */
function storedPod({ metadata, spec }: Manifest, nowMs: number): Pod {
  const stored: PodSpec = {
    ...spec,
    restartPolicy: spec.restartPolicy ?? 'Always',
    terminationGracePeriodSeconds: notNegative(spec.terminationGracePeriodSeconds ?? defaultGraceSeconds),
  };
  return {
    metadata: {
      ...metadata,
      namespace: metadata.namespace ?? 'default',
      uid: metadata.uid ?? `${metadata.name}-${nowMs}`,
      generation: 1,
      creationTimestamp: Math.floor(nowMs / 1000) * 1000,
    },
    spec: stored,
    status: firstStatus(stored, nowMs),
  };
}

function firstStatus(spec: PodSpec, nowMs: number): PodStatus {
  const gated: PodCondition = {
    type: 'PodScheduled',
    status: 'False',
    reason: 'SchedulingGated',
    message: 'Scheduling is blocked due to non-empty scheduling gates',
    lastTransitionTime: Math.floor(nowMs / 1000) * 1000,
  };
  return { phase: 'Pending', conditions: hasGates(spec) ? [gated] : [], qosClass: qosOf(spec) };
}

function firstState(policy: Policy, api: Pod): PodState {
  return {
    api,
    gone: false,
    cached: api.status,
    runtime: noRecords,
    worker: 'unbound',
    pass: undefined,
    kills: [],
    probes: [],
    backoff: [],
    imageBackoff: [],
    startErrors: {},
    termination: undefined,
    workerStatus: api.status,
    volumesMounted: false,
    nextRestartCounts: {},
    flagsBeforeRestart: {},
    resize: { pending: undefined, inProgress: undefined, retryMs: never, allocated: undefined },
    schedule: { queuedAtMs: never, relistAtMs: never, syncAgain: false, notBeforeMs: 0 },
    kubeletStartedAtMs: Number.NEGATIVE_INFINITY,
    nextId: 0,
    random: policy.timing.kind === 'kubelet' ? Math.imul(policy.timing.seed + 1, 0x85ebca6b) >>> 0 : 0,
    wakeAtMs: never,
  };
}

function nextWakeMs(context: TransitionContext): number {
  const { state } = context;
  let wakeMs = Math.min(state.pass === undefined ? nextPassMs(context) : never, state.resize.retryMs);
  for (const { stage, deadlineMs } of state.kills)
    if (stage !== 'stopping' || deadlineMs !== never) wakeMs = Math.min(wakeMs, deadlineMs);
  for (const { nextMs, call } of state.probes) if (call === undefined && nextMs < wakeMs) wakeMs = nextMs;
  return wakeMs;
}

/** When to send `tick` unless another input is sent earlier; Infinity: never. */
export function wakeAtMs(state: PodState): number {
  return state.wakeAtMs;
}

/** Whether no further transition is possible: the kubelet has finished with the pod, and the object is deleted or in a terminal phase. */
export function isOver(state: PodState): boolean {
  return state.worker === 'finished' && (state.gone || isTerminal(state.api.status.phase));
}
