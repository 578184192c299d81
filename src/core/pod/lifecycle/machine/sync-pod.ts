// The pod worker: when a pass starts, which steps it has, and what follows (kubelet: pod_workers.go, SyncPod). There is one pass at a time.
// run-step.ts runs the steps.
//
//   syncing ──▶ sync: status, then what podActions plans ──(terminal phase, deletion, eviction, deadline)──▶
//   terminating ──▶ terminate: kill all, stop the sandbox ──▶ terminated ──▶ finish: last status, object deleted ──▶ finished

import { isTerminal } from '../status/merge-status.ts';
import { terminatedStatus } from '../status/terminated-status.ts';
import { kubeletQueue, requeue } from '../sync/requeue.ts';
import { deleteIfDone } from './delete-if-done.ts';
import { advanceKills } from './kill-containers.ts';
import { planSteps, repeatedRestartMs } from './plan-steps.ts';
import { addProbes, sendDueProbes, stopMainProbes } from './probe-workers.ts';
import { endIfResized, evaluateResize } from './resize-containers.ts';
import { runStep } from './run-step.ts';
import type { Step, SyncPass } from './state.ts';
import {
  containers,
  jittered,
  never,
  nextRelistMs,
  queueTickMs,
  requestSync,
  type TransitionContext,
  updateSchedule,
} from './transition-context.ts';
import { deadlineMs, isStatic, refreshStatus, setStatus, writeStatus } from './update-status.ts';

/** Does all work that is due now: kills, steps, passes, probes. */
export function runDueWork(context: TransitionContext): void {
  if (context.state.resize.retryMs <= context.nowMs) evaluateResize(context);
  for (;;) {
    advanceKills(context);
    if (context.state.pass !== undefined) {
      if (!runSteps(context)) break;
    } else if (nextPassMs(context) <= context.nowMs) beginPass(context);
    else break;
  }
  sendDueProbes(context);
}

/** When the next pass starts; Infinity: nothing has requested one. */
export function nextPassMs(context: TransitionContext): number {
  const { worker, schedule } = context.state;
  if (worker === 'unbound' || worker === 'finished') return never;
  const deadline = worker === 'syncing' ? deadlineMs(context) : never;
  const requestedMs = Math.min(
    schedule.queuedAtMs,
    schedule.relistAtMs,
    deadline === never ? never : queueTickMs(context, deadline),
  );
  return Math.max(requestedMs, schedule.notBeforeMs);
}

function beginPass(context: TransitionContext): void {
  const { state } = context;
  clearDueTriggers(context);
  switch (state.worker) {
    case 'syncing':
      return beginSync(context);
    case 'terminating':
      return beginTerminate(context);
    case 'terminated':
      return finish(context);
    default:
  }
}

/** The pass handles all requests that are due. If a relist and the queue are both due, one more pass follows. */
function clearDueTriggers({ state, nowMs }: TransitionContext): void {
  const { queuedAtMs, relistAtMs } = state.schedule;
  const shown = relistAtMs <= nowMs;
  state.schedule = {
    ...state.schedule,
    queuedAtMs: never,
    relistAtMs: shown ? never : relistAtMs,
    syncAgain: shown && queuedAtMs <= nowMs,
  };
}

function newPass({ state }: TransitionContext, kind: SyncPass['kind'], steps: readonly Step[]): void {
  state.pass = { kind, steps, awaiting: undefined, recordsAtStart: state.runtime, acted: false, errors: [] };
}

function beginSync(context: TransitionContext): void {
  if (context.state.cached.startTime === undefined) addProbes(context);
  endIfResized(context);
  const status = refreshStatus(context, { terminal: false });
  if (isTerminal(status.phase)) return enterPhase(context, 'terminating');
  const steps = planSteps(context);
  const postponedMs = repeatedRestartMs(context, steps);
  if (postponedMs === undefined) newPass(context, 'sync', steps);
  else requestSync(context, postponedMs);
}

function beginTerminate(context: TransitionContext): void {
  refreshStatus(context, { terminal: false });
  stopMainProbes(context);
  newPass(context, 'terminate', [{ at: 'killAll', begun: false }, { at: 'stopSandbox' }]);
}

/** Runs steps until the pass waits or ends. Returns whether it has ended. */
function runSteps(context: TransitionContext): boolean {
  for (;;) {
    const { pass } = context.state;
    if (pass === undefined || pass.awaiting !== undefined) return pass === undefined;
    const [step] = pass.steps;
    if (step === undefined) {
      endPass(context, pass);
      return true;
    }
    if (!runStep(context, step)) return false;
  }
}

function endPass(context: TransitionContext, pass: SyncPass): void {
  context.state.pass = undefined;
  if (pass.kind === 'terminate') endTerminate(context);
  else endSync(context, pass);
}

function endSync(context: TransitionContext, { acted, errors }: SyncPass): void {
  const { policy, nowMs } = context;
  if (shouldTerminate(context)) {
    enterPhase(context, 'terminating');
    return;
  }
  if (context.state.schedule.syncAgain) requestSync(context, nowMs);
  if (acted && errors.length === 0 && policy.gates.PLEGOnDemandRelist) {
    updateSchedule(context, { relistAtMs: nowMs, notBeforeMs: nowMs });
    return;
  }
  updateSchedule(context, { notBeforeMs: nextRelistMs(context) });
  if (errors.length === 0 && policy.timing.kind === 'ideal') return;
  const passErrors = errors.map((error) =>
    error.kind === 'backoff' ? { kind: error.kind, remainingMs: error.untilMs - nowMs } : error,
  );
  const { delayMs } = requeue({ phaseTransition: false, errors: passErrors }, kubeletQueue);
  requestSync(context, queueTickMs(context, nowMs + jittered(context, delayMs)));
}

/** Whether the pod has to terminate: its object is deleted, or the kubelet itself ends it. */
function shouldTerminate({ state }: TransitionContext): boolean {
  return state.api.metadata.deletionTimestamp !== undefined || state.gone || state.termination !== undefined;
}

/** Called after each input that may end the pod. A current pass finishes first, unless it still waits for volumes. */
export function terminateIfRequested(context: TransitionContext): void {
  const { state } = context;
  if (state.worker !== 'syncing' || !shouldTerminate(context)) return;
  if (state.pass === undefined) enterPhase(context, 'terminating', state.schedule.notBeforeMs);
  else if (state.pass.steps[0]?.at === 'volumes') {
    state.pass = undefined;
    enterPhase(context, 'terminating');
  }
}

/** The next phase of the worker starts as soon as the runtime's records are newer than the last pass. */
function enterPhase(
  context: TransitionContext,
  worker: 'terminating' | 'terminated',
  notBeforeMs = nextRelistMs(context),
): void {
  context.state.worker = worker;
  updateSchedule(context, { queuedAtMs: context.nowMs, notBeforeMs });
}

function endTerminate(context: TransitionContext): void {
  enterPhase(context, 'terminated');
  refreshStatus(context, { terminal: true });
  context.state.probes = [];
}

/** The last pass: writes the final status with a terminal phase, and deletes the object if that was requested. */
function finish(context: TransitionContext): void {
  const { state } = context;
  refreshStatus(context, { terminal: true });
  const last = {
    containers: containers(context),
    status: state.cached,
    workerStatus: state.workerStatus,
    isStatic: isStatic(state.api),
  };
  state.worker = 'finished';
  setStatus(context, terminatedStatus(last));
  writeStatus(context);
  deleteIfDone(context);
}
