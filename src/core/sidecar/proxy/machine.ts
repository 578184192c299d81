// The lifecycle of an Envoy process as a state machine: which state follows which, and what the agent does at each
// step. The agent feeds inputs, performs the effects with time-outs, and sends a tick at `dueAtMs`.
//
//            ready            SIGTERM                          work done, deadline, or second SIGTERM
//  starting ───────▶ serving ─────────▶ draining (termination) ──────────────────────────────────────▶ stopping ──▶ exited
//                       │                       ▲                                                         ▲
//                       │ /drain                │ SIGTERM with exit on zero                               │
//                       └───────────▶ draining (pre-stop) ─────────── SIGTERM without exit on zero ───────┘
//
// In `starting`, /drain and SIGTERM lead to the same states as in `serving`. /quitquitquit leads to `stopping` from
// every earlier state. When Envoy exits by itself, the next state is `exited` from every state.
//
// The work is done when both have ended: the traffic (the drain duration has passed, or no request is active),
// and the application (no process is left, or its ports refuse connections and it has none of its own). Source: istio/istio pkg/envoy/agent.go. At
// the end of the grace period the kubelet kills agent and Envoy in any state.
import type { ProxyPolicy } from './policy.ts';
import {
  type ExitStatus,
  log,
  type PreStopDrain,
  type ProxyEffect,
  type ProxyInput,
  type ProxyState,
  type Step,
  type Stopping,
} from './proxy-state.ts';
import { stopEnvoy } from './stop-envoy.ts';
import { startTerminationDrain, terminationDrain, terminationDrainDueMs } from './termination-drain.ts';

/** The first state and the effect that starts Envoy. */
export function beginProxy(policy: ProxyPolicy, nowMs: number): Step {
  const noAppPorts = policy.app.kind === 'ports' && policy.app.ports.length === 0;
  const logged: ProxyEffect[] = noAppPorts ? [log({ kind: 'no-app-ports' })] : [];
  return [{ at: 'starting', sinceMs: nowMs }, [{ kind: 'start' }, ...logged]];
}

/** Accepts every input in every state. `nowMs` never decreases. */
export function transition(policy: ProxyPolicy, state: ProxyState, input: ProxyInput, nowMs: number): Step {
  const [next, effects] = step(policy, state, input, nowMs);
  return [markFailedStart(state, next, input), effects];
}

/**
 * A proxy that has to stop before it was ever ready has failed. So has one that gets ready too late: after a failed postStart hook, the
 * kubelet runs the preStop hook before SIGTERM. A finished job stops the proxy with /quitquitquit.
 */
function markFailedStart(before: ProxyState, after: ProxyState, input: ProxyInput): ProxyState {
  if (after.at !== 'draining' && after.at !== 'stopping') return after;
  const wasLate = input.kind === 'terminate' && input.hasWaitFailed === true;
  const failedToStart = before.at === 'starting' || wasLate || 'failedToStart' in before;
  return failedToStart && input.kind !== 'quit' && after.failedToStart !== true ? { ...after, failedToStart } : after;
}

function step(policy: ProxyPolicy, state: ProxyState, input: ProxyInput, nowMs: number): Step {
  if (state.at === 'exited') return [state, []];
  if (input.kind === 'exited') return exit(policy, state, input.status);
  if (input.kind === 'drain-answered')
    return [state, input.problem === undefined ? [] : [log({ kind: 'drain-failed', problem: input.problem })]];
  switch (state.at) {
    case 'starting':
    case 'serving':
      return running(policy, state, input, nowMs);
    case 'draining':
      return state.phase === 'pre-stop'
        ? preStopDrain(policy, state, input, nowMs)
        : terminationDrain(policy, state, input, nowMs);
    case 'stopping':
      return stopping(policy, state, input, nowMs);
  }
}

/** When the next tick is due if no other input arrives before; undefined: no tick is needed. */
export function dueAtMs(policy: ProxyPolicy, state: ProxyState): number | undefined {
  if (state.at === 'stopping') return state.killAtMs;
  return state.at === 'draining' && state.phase === 'termination' ? terminationDrainDueMs(policy, state) : undefined;
}

/** True from SIGTERM or /quitquitquit on. The proxy is not ready then. */
export function isTerminating(state: ProxyState): boolean {
  return state.at === 'stopping' || state.at === 'exited' || (state.at === 'draining' && state.phase === 'termination');
}

/**
 * With restartPolicy OnFailure the kubelet restarts a container only after a code other than 0. It stops a proxy that is
 * not ready in time if the application waits for it.
 */
export const failedStartCode = 69;

type Running = Extract<ProxyState, { at: 'starting' | 'serving' }>;

function running(policy: ProxyPolicy, state: Running, input: ProxyInput, nowMs: number): Step {
  switch (input.kind) {
    case 'ready':
      if (state.at === 'serving') return [state, []];
      return [{ at: 'serving', sinceMs: nowMs }, [log({ kind: 'ready', afterMs: nowMs - state.sinceMs })]];
    case 'drain':
      return [
        { at: 'draining', phase: 'pre-stop', deadlineStartMs: nowMs },
        [log({ kind: 'pre-drain' }), { kind: 'drain', path: `${drainPath(policy)}&skip_exit` }],
      ];
    case 'terminate':
      return closeStatus(policy, terminate(policy, state, nowMs));
    case 'quit':
      return closeStatus(policy, stopEnvoy(policy, 'quit', nowMs));
    default:
      return [state, []];
  }
}

/** A proxy that was never ready does not wait for the application: after a failed startup probe, the kubelet restarts only the proxy. */
function terminate(policy: ProxyPolicy, state: Running, nowMs: number): Step {
  const app = state.at === 'starting' ? ({ kind: 'none' } as const) : policy.app;
  return startTerminationDrain({ ...policy, app }, { deadlineStartMs: nowMs, nowMs, drainPath: drainPath(policy) });
}

function preStopDrain(policy: ProxyPolicy, state: PreStopDrain, input: ProxyInput, nowMs: number): Step {
  if (input.kind === 'quit') return closeStatus(policy, stopEnvoy(policy, 'quit', nowMs));
  if (input.kind !== 'terminate') return [state, []];
  const waitsForWork = policy.exitOnZero !== 'off' && policy.enabled['finish-after-drain'];
  if (!waitsForWork) return closeStatus(policy, stopEnvoy(policy, 'drained-before', nowMs));
  // On a virtual machine, /drain begins no grace period, and the proxy can serve for days after it.
  const deadlineStartMs = policy.closesListeners ? nowMs : state.deadlineStartMs;
  return closeStatus(policy, startTerminationDrain(policy, { deadlineStartMs, nowMs, drainPath: undefined }));
}

function stopping(policy: ProxyPolicy, state: Stopping, input: ProxyInput, nowMs: number): Step {
  if (state.killAtMs === undefined) return [state, []];
  const killsNow = input.kind === 'terminate' && policy.enabled.hasten;
  if (!killsNow && nowMs < state.killAtMs) return [state, []];
  return [{ ...state, killAtMs: undefined }, [log({ kind: 'killed' }), { kind: 'signal', signal: 'SIGKILL' }]];
}

/**
 * If the agent stopped Envoy, it ignores Envoy's status and exits with 0, or with 69 if Envoy was not ready in time.
 * Otherwise it exits with Envoy's status.
 */
function exit(policy: ProxyPolicy, state: ProxyState, status: ExitStatus): Step {
  if (state.at === 'stopping') {
    const stopped = state.failedToStart === true && policy.enabled['exit-code'] ? failedStartCode : 0;
    const event = log({ kind: 'stopped', because: state.because, ...(stopped === 0 ? {} : { code: stopped }) });
    return [{ at: 'exited', code: stopped }, [event, { kind: 'exit', code: stopped }]];
  }
  const code = policy.enabled['exit-code'] ? exitCode(status) : 0;
  return [{ at: 'exited', code }, [log({ kind: 'died', status, during: state.at }), { kind: 'exit', code }]];
}

/** As in a shell: 128+n for a signal, 127 for a program that cannot be started. */
function exitCode(status: ExitStatus): number {
  switch (status.kind) {
    case 'code':
      return status.code;
    case 'signal':
      return 128 + status.number;
    case 'not-started':
      return 127;
  }
}

function drainPath({ inboundOnly }: ProxyPolicy): string {
  return inboundOnly ? '/drain_listeners?inboundonly&graceful' : '/drain_listeners?graceful';
}

function closeStatus(policy: ProxyPolicy, [state, effects]: Step): Step {
  return [state, policy.enabled['status-until-exit'] ? effects : [...effects, { kind: 'close-status' }]];
}
