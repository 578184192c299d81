// The drain after SIGTERM. It watches the traffic and the application at the same time, with at most one query in
// flight for each. Envoy may stop when both have ended. The deadline, /quitquitquit and a second SIGTERM end the drain
// earlier.
import { type AppExitCheck, type CountUnit, leastDrainMs, type PollUnit, type ProxyPolicy } from './policy.ts';
import {
  type AppWatch,
  log,
  type ProxyEffect,
  type ProxyEvent,
  type ProxyInput,
  type Step,
  type TerminationDrain,
} from './proxy-state.ts';
import type { Reading } from './stats.ts';
import { stopEnvoy } from './stop-envoy.ts';
import { applyReading, expireTimer, markPending, startTrafficWatch, trafficEndReason } from './traffic-watch.ts';

type Dialled = Extract<ProxyInput, { kind: 'dialled' }>;

interface DrainStart {
  readonly deadlineStartMs: number;
  readonly nowMs: number;
  /** The drain request to Envoy; undefined if /drain has sent it already. */
  readonly drainPath: string | undefined;
}

const dialIntervalMs = 1000;
/**
 * Two, because a port refuses connections for a moment between the exit of a worker process and the start of its
 * successor.
 */
const requiredRefusals = 2;

/** The transition from `serving` or from the pre-stop drain. */
export function startTerminationDrain(policy: ProxyPolicy, { deadlineStartMs, nowMs, drainPath }: DrainStart): Step {
  // A native sidecar gets SIGTERM after /drain, when the application has exited.
  const waitsFor: AppExitCheck = drainPath === undefined ? { kind: 'none' } : policy.app;
  const app: AppWatch = drainPath === undefined ? { kind: 'exited' } : startAppWatch(waitsFor, nowMs);
  const state: TerminationDrain = {
    at: 'draining',
    phase: 'termination',
    sigtermMs: nowMs,
    deadlineStartMs,
    ...(policy.closesListeners && { closeAtMs: deadlineStartMs + policy.minimumDrainMs }),
    traffic: startTrafficWatch(policy, { deadlineStartMs, nowMs }),
    app,
  };
  const started: ProxyEffect[] = [log(drainingEvent(policy, state, waitsFor))];
  if (drainPath !== undefined) started.push({ kind: 'drain', path: drainPath });
  if (waitsFor.kind === 'processes') started.push({ kind: 'watch-app', files: waitsFor.files });
  const [next, effects] = advance(policy, state, nowMs);
  return [next, [...started, ...effects]];
}

/** Handles an input during the drain after SIGTERM. */
export function terminationDrain(policy: ProxyPolicy, state: TerminationDrain, input: ProxyInput, nowMs: number): Step {
  switch (input.kind) {
    case 'quit':
      return stopEnvoy(policy, 'quit', nowMs, activeCount(state));
    case 'terminate':
      if (!policy.enabled.hasten) return advance(policy, state, nowMs);
      return stopEnvoy(policy, 'hastened', nowMs, activeCount(state));
    case 'counted':
      return counted(policy, state, input.reading, nowMs);
    case 'dialled':
      return advance(policy, { ...state, app: dialled(policy, state.app, input, nowMs) }, nowMs);
    case 'app-exited':
      return advance(policy, { ...state, app: { kind: 'exited' } }, nowMs);
    default:
      return advance(policy, state, nowMs);
  }
}

/** The earliest time at which a tick changes something. */
export function terminationDrainDueMs(policy: ProxyPolicy, state: TerminationDrain): number | undefined {
  const times = [deadlineAtMs(policy, state), state.closeAtMs].filter((each) => each !== undefined);
  if (state.traffic.kind === 'timer') times.push(state.traffic.untilMs);
  if (state.traffic.kind === 'due') times.push(state.traffic.atMs);
  if (state.app.kind === 'due') times.push(state.app.atMs);
  return times.length === 0 ? undefined : Math.min(...times);
}

/**
 * Undefined while no deadline applies. With exit on zero, Istio's agent waits for active connections until the kubelet kills it, unless /drain came
 * first. The grace period may be long, so an assumed deadline must not cut these.
 */
function deadlineAtMs(policy: ProxyPolicy, state: TerminationDrain): number | undefined {
  const { deadline, exitOnZero } = policy;
  const { deadlineStartMs, sigtermMs, traffic } = state;
  const waitsAsIstio = exitOnZero !== 'off' && deadlineStartMs === sigtermMs && !trafficEndReason(policy, traffic);
  if (deadline === undefined || (deadline.source === 'assumed' && waitsAsIstio)) return undefined;
  return deadlineStartMs + deadline.ms;
}

function startAppWatch(waitsFor: AppExitCheck, nowMs: number): AppWatch {
  switch (waitsFor.kind) {
    case 'none':
      return { kind: 'ignored' };
    case 'ports':
      return { kind: 'due', atMs: nowMs + (waitsFor.afterMs ?? 0), refusals: 0 };
    case 'processes':
      return { kind: 'watched' };
  }
}

/** Stops Envoy if the drain has ended; otherwise sends the queries that are due. */
function advance(policy: ProxyPolicy, before: TerminationDrain, nowMs: number): Step {
  const state = { ...before, traffic: expireTimer(before.traffic, nowMs) };
  if (nowMs >= (deadlineAtMs(policy, state) ?? Number.POSITIVE_INFINITY))
    return stopEnvoy(policy, 'deadline', nowMs, activeCount(state));
  const ended = trafficEndReason(policy, state.traffic);
  if (ended !== undefined && ['exited', 'ignored'].includes(state.app.kind)) return stopEnvoy(policy, ended, nowMs);
  return sendDueQueries(policy, state, nowMs);
}

function sendDueQueries(policy: ProxyPolicy, state: TerminationDrain, nowMs: number): Step {
  const { traffic, app } = state;
  const effects: ProxyEffect[] = [];
  let next = state;
  if (nowMs >= (state.closeAtMs ?? Number.POSITIVE_INFINITY)) {
    effects.push({ kind: 'drain', path: '/drain_listeners' });
    next = { ...next, closeAtMs: undefined };
  }
  if (traffic.kind === 'due' && nowMs >= traffic.atMs && policy.exitOnZero !== 'off') {
    effects.push({ kind: 'count', unit: unitOf(policy.exitOnZero, policy.endsWithApp && app.kind === 'exited') });
    next = { ...next, traffic: markPending(traffic, nowMs) };
  }
  if (app.kind === 'due' && nowMs >= app.atMs && policy.app.kind === 'ports') {
    effects.push({ kind: 'dial', ports: policy.app.ports });
    next = { ...next, app: { kind: 'pending', requestedMs: nowMs, refusals: app.refusals } };
  }
  return [next, effects];
}

const unitOf = (unit: CountUnit, hasAppEnded: boolean): PollUnit =>
  hasAppEnded && unit === 'connections' ? 'inbound-requests' : unit;

function counted(policy: ProxyPolicy, state: TerminationDrain, reading: Reading, nowMs: number): Step {
  if (state.traffic.kind !== 'pending') return advance(policy, state, nowMs);
  const [traffic, events] = applyReading(policy, state.traffic, { reading, sigtermMs: state.sigtermMs, nowMs });
  const [next, effects] = advance(policy, { ...state, traffic }, nowMs);
  return [next, [...events.map(log), ...effects]];
}

/**
 * An application may close its ports, or have none, and still send requests. The kernel closes its connections when its
 * processes end.
 */
function dialled(policy: ProxyPolicy, app: AppWatch, { open, outbound }: Dialled, nowMs: number): AppWatch {
  if (app.kind !== 'pending') return app;
  const refusals = open.length === 0 && outbound === 0 ? app.refusals + 1 : 0;
  const hasPorts = policy.app.kind === 'ports' && policy.app.ports.length > 0;
  if (refusals >= requiredRefusals) return { kind: hasPorts ? 'exited' : 'ignored' };
  return { kind: 'due', atMs: Math.max(app.requestedMs + dialIntervalMs, nowMs), refusals };
}

function drainingEvent(
  policy: ProxyPolicy,
  { deadlineStartMs, sigtermMs }: TerminationDrain,
  waitsFor: AppExitCheck,
): ProxyEvent {
  const { deadline, exitOnZero } = policy;
  return {
    kind: 'draining',
    exitOnZero,
    atLeastMs: leastDrainMs(policy),
    waitsFor,
    deadline,
    leftMs: deadline === undefined ? undefined : Math.max(0, deadlineStartMs + deadline.ms - sigtermMs),
  };
}

function activeCount({ traffic }: TerminationDrain): number | undefined {
  return traffic.kind === 'due' || traffic.kind === 'pending' ? traffic.active : undefined;
}
