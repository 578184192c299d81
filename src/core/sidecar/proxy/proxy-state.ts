// States, inputs, effects and log events of the proxy's state machine (machine.ts).
import type { AppExitCheck, PollUnit, ProxyPolicy } from './policy.ts';
import type { Reading } from './stats.ts';

export type ProxyState =
  | { readonly at: 'starting'; readonly sinceMs: number }
  | { readonly at: 'serving'; readonly sinceMs: number }
  | PreStopDrain
  | TerminationDrain
  | Stopping
  | { readonly at: 'exited'; readonly code: number };

/**
 * After /drain and before SIGTERM. Envoy asks clients to close their connections but still serves them; the application
 * still runs.
 */
export interface PreStopDrain {
  readonly at: 'draining';
  readonly phase: 'pre-stop';
  readonly deadlineStartMs: number;
  readonly failedToStart?: true;
}

/** After SIGTERM. */
export interface TerminationDrain {
  readonly at: 'draining';
  readonly phase: 'termination';
  readonly sigtermMs: number;
  /** The first of /drain and SIGTERM. The deadline counts from here. */
  readonly deadlineStartMs: number;
  /** When the agent closes the listeners; absent if it does not, or has done so. */
  readonly closeAtMs?: number | undefined;
  readonly traffic: TrafficWatch;
  readonly app: AppWatch;
  readonly failedToStart?: true;
}

export type TrafficWatch =
  | { readonly kind: 'timer'; readonly untilMs: number; readonly because: 'time-is-over' | 'counter-missing' }
  | (PollResults & { readonly kind: 'due'; readonly atMs: number })
  | (PollResults & { readonly kind: 'pending'; readonly requestedMs: number })
  | { readonly kind: 'ended'; readonly because: 'time-is-over' | 'counter-missing' | 'counting-failed' };

/** What the polls of Envoy's counters have returned so far. */
interface PollResults {
  readonly consecutiveErrors: number;
  /** Those of the errors during which Envoy was busy. */
  readonly busyPolls?: number;
  readonly active: number | undefined;
  /** Starts above zero, so that the first poll alone can end the drain. */
  readonly consecutiveZeros: number;
}

export type AppWatch =
  | { readonly kind: 'due'; readonly atMs: number; readonly refusals: number }
  | { readonly kind: 'pending'; readonly requestedMs: number; readonly refusals: number }
  /** The effect `watch-app` was sent; the input `app-exited` will follow. */
  | { readonly kind: 'watched' }
  /** The agent does not wait, but has no sign that an application has ended. */
  | { readonly kind: 'ignored' }
  | { readonly kind: 'exited' };

export interface Stopping {
  readonly at: 'stopping';
  readonly because: StopReason;
  /** When SIGKILL follows SIGTERM; undefined after SIGKILL was sent. */
  readonly killAtMs: number | undefined;
  readonly failedToStart?: true;
}

export type StopReason =
  | 'quit'
  | 'drained-before'
  | 'time-is-over'
  | 'nothing-active'
  | 'counter-missing'
  | 'counting-failed'
  | 'deadline'
  | 'hastened';

export type ProxyInput =
  /** The first successful readiness check. */
  | { readonly kind: 'ready' }
  /** SIGTERM or SIGINT. */
  | { readonly kind: 'terminate'; readonly hasWaitFailed?: boolean }
  /** POST /drain, which a native sidecar's preStop hook sends. */
  | { readonly kind: 'drain' }
  /** POST /quitquitquit, which a finished job sends. */
  | { readonly kind: 'quit' }
  | { readonly kind: 'exited'; readonly status: ExitStatus }
  /** The answer to the effect `count`. */
  | { readonly kind: 'counted'; readonly reading: Reading }
  /** The answer to the effect `dial`: ports that did not refuse the connection, and the result of `countOutbound`. */
  | { readonly kind: 'dialled'; readonly open: readonly number[]; readonly outbound: number }
  /** The answer to the effect `watch-app`: the application's last process has ended. */
  | { readonly kind: 'app-exited' }
  /** The answer to the effect `drain`. */
  | { readonly kind: 'drain-answered'; readonly problem: string | undefined }
  | { readonly kind: 'tick' };

export type ExitStatus =
  | { readonly kind: 'code'; readonly code: number }
  | { readonly kind: 'signal'; readonly name: string; readonly number: number }
  | { readonly kind: 'not-started'; readonly problem: string };

export type ProxyEffect =
  | { readonly kind: 'start' }
  /** POST this path to Envoy's admin port. */
  | { readonly kind: 'drain'; readonly path: string }
  /** Read Envoy's counters; answer with `counted`. */
  | { readonly kind: 'count'; readonly unit: PollUnit }
  /** Try to connect to each port, and count the application's outbound connections; answer with `dialled`. */
  | { readonly kind: 'dial'; readonly ports: readonly number[] }
  /** Answer with `app-exited` as soon as none of these files exists; without files, as soon as no process of another container runs. */
  | { readonly kind: 'watch-app'; readonly files: readonly string[] }
  | { readonly kind: 'signal'; readonly signal: 'SIGTERM' | 'SIGKILL' }
  /** Istio's agent closes its status port at SIGTERM. */
  | { readonly kind: 'close-status' }
  | { readonly kind: 'log'; readonly event: ProxyEvent }
  | { readonly kind: 'exit'; readonly code: number };

export type Step = readonly [state: ProxyState, effects: readonly ProxyEffect[]];

/** Something to log; log-line.ts has the messages. */
export type ProxyEvent =
  | { readonly kind: 'ready'; readonly afterMs: number }
  | { readonly kind: 'no-app-ports' }
  | { readonly kind: 'pre-drain' }
  | {
      readonly kind: 'draining';
      readonly exitOnZero: ProxyPolicy['exitOnZero'];
      readonly atLeastMs: number;
      readonly waitsFor: AppExitCheck;
      readonly deadline: ProxyPolicy['deadline'];
      readonly leftMs: number | undefined;
    }
  | { readonly kind: 'drain-failed'; readonly problem: string }
  | { readonly kind: 'active'; readonly count: number }
  | { readonly kind: 'lines-skipped'; readonly lines: readonly string[] }
  | { readonly kind: 'counter-missing'; readonly neverConnected: boolean }
  | { readonly kind: 'count-failed'; readonly problem: string; readonly errors: number }
  | { readonly kind: 'stopping'; readonly because: StopReason; readonly cut?: number }
  | { readonly kind: 'killed' }
  | { readonly kind: 'stopped'; readonly because: StopReason; readonly code?: number }
  | { readonly kind: 'died'; readonly status: ExitStatus; readonly during: ProxyState['at'] };

export function log(event: ProxyEvent): ProxyEffect {
  return { kind: 'log', event };
}
