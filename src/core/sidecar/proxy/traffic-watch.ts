// Decides during the drain after SIGTERM when the traffic has ended: after a fixed time, or when polls of Envoy's
// counters find nothing active. Also decides when the next poll is due.
import type { ProxyPolicy } from './policy.ts';
import type { ProxyEvent, TrafficWatch } from './proxy-state.ts';
import type { Reading } from './stats.ts';

type TrafficEnd = 'nothing-active' | 'time-is-over' | 'counter-missing' | 'counting-failed';
type Due = Extract<TrafficWatch, { kind: 'due' }>;
type Failed = Extract<Reading, { kind: 'failed' }>;
type Pending = Extract<TrafficWatch, { kind: 'pending' }>;

/** Between two polls, as in Istio's agent, and after a failed one. */
const pollIntervalMs = 1000;
/** Between two polls with `prompt-exit`. */
const promptPollIntervalMs = 250;
/**
 * For a poll, Envoy's main thread reads all counters. Waiting ten times as long as the last poll took limits
 * that to a tenth of its time.
 */
const delayPerPollMs = 10;
const maxConsecutiveErrors = 5;
/** Two minutes. An Envoy that stays busy does not close its ports either. */
const maxBusyPolls = 60;

interface WatchStart {
  readonly deadlineStartMs: number;
  readonly nowMs: number;
}

/** With exit on zero, the first poll comes one interval after the minimum drain, because Istio's ticker starts then. */
export function startTrafficWatch(policy: ProxyPolicy, { deadlineStartMs, nowMs }: WatchStart): TrafficWatch {
  if (policy.exitOnZero === 'off')
    return { kind: 'timer', untilMs: nowMs + policy.terminationDrainMs, because: 'time-is-over' };
  const firstMs = deadlineStartMs + policy.minimumDrainMs + (deadlineStartMs === nowMs ? pollIntervalMs : 0);
  const consecutiveZeros = requiredZeros(policy) - 1;
  return { kind: 'due', atMs: Math.max(firstMs, nowMs), consecutiveErrors: 0, active: undefined, consecutiveZeros };
}

/**
 * Frequent polls are more likely to fall between two short connections, when nothing is active for a moment. So
 * `prompt-exit` needs two zeros in a row once something was active or a poll has failed. One zero is enough before
 * that, and always in Istio's agent.
 */
function requiredZeros({ enabled }: ProxyPolicy): number {
  return enabled['prompt-exit'] ? 2 : 1;
}

/** Ends a timer whose time has passed. */
export function expireTimer(traffic: TrafficWatch, nowMs: number): TrafficWatch {
  return traffic.kind === 'timer' && nowMs >= traffic.untilMs ? { kind: 'ended', because: traffic.because } : traffic;
}

/** Why the traffic has ended; undefined if it has not. Zeros do not count while a newer poll is pending. */
export function trafficEndReason(policy: ProxyPolicy, traffic: TrafficWatch): TrafficEnd | undefined {
  if (traffic.kind === 'ended') return traffic.because;
  return traffic.kind === 'due' && traffic.consecutiveZeros >= requiredZeros(policy) ? 'nothing-active' : undefined;
}

export function markPending(traffic: Due, nowMs: number): Pending {
  const { atMs: _, ...results } = traffic;
  return { ...results, kind: 'pending', requestedMs: nowMs };
}

interface Answer {
  readonly reading: Reading;
  readonly sigtermMs: number;
  readonly nowMs: number;
}

/** The watch after a poll was answered, and what to log. */
export function applyReading(
  policy: ProxyPolicy,
  traffic: Pending,
  { reading, sigtermMs, nowMs }: Answer,
): [TrafficWatch, ProxyEvent[]] {
  const atMs = Math.max(traffic.requestedMs + pollIntervalMs, nowMs);
  switch (reading.kind) {
    case 'active':
      return [afterCount(policy, traffic, reading.count, nowMs), countEvents(policy, traffic, reading)];
    case 'absent':
      return [
        afterMissingCounter(policy, sigtermMs, atMs),
        [{ kind: 'counter-missing', neverConnected: policy.emitsAllCounters }],
      ];
    case 'failed':
      return afterFailure(policy, traffic, reading, atMs);
  }
}

/** A large push can block the admin port for a minute, while the worker threads serve their connections. */
function afterFailure(
  policy: ProxyPolicy,
  traffic: Pending,
  failed: Failed,
  atMs: number,
): [TrafficWatch, ProxyEvent[]] {
  const isBusy = failed.isBusy === true && policy.enabled['drain-deadline'];
  const consecutiveErrors = traffic.consecutiveErrors + 1;
  const busyPolls = (traffic.busyPolls ?? 0) + Number(isBusy);
  const events: ProxyEvent[] = [{ kind: 'count-failed', problem: failed.problem, errors: consecutiveErrors }];
  if (consecutiveErrors - busyPolls >= maxConsecutiveErrors || busyPolls >= maxBusyPolls)
    return [{ kind: 'ended', because: 'counting-failed' }, events];
  return [{ kind: 'due', atMs, consecutiveErrors, busyPolls, active: traffic.active, consecutiveZeros: 0 }, events];
}

function afterCount(policy: ProxyPolicy, traffic: Pending, active: number, nowMs: number): Due {
  const { requestedMs } = traffic;
  const consecutiveZeros = active === 0 ? traffic.consecutiveZeros + 1 : 0;
  const waitMs = policy.enabled['prompt-exit']
    ? promptDelayMs(consecutiveZeros, requiredZeros(policy), nowMs - requestedMs)
    : pollIntervalMs;
  return { kind: 'due', atMs: Math.max(requestedMs + waitMs, nowMs), consecutiveErrors: 0, active, consecutiveZeros };
}

/**
 * Short while the next poll can end the drain. Once the traffic has ended and only the application still runs, as long
 * as in Istio's agent.
 */
function promptDelayMs(zeros: number, required: number, pollTookMs: number): number {
  if (zeros >= required) return pollIntervalMs;
  if (zeros > 0) return promptPollIntervalMs;
  return Math.min(pollIntervalMs, Math.max(promptPollIntervalMs, delayPerPollMs * pollTookMs));
}

/** With `prompt-exit`, which polls up to four times a second, only a changed count is logged. */
function countEvents(
  policy: ProxyPolicy,
  before: Pending,
  { count, skipped }: Extract<Reading, { kind: 'active' }>,
): ProxyEvent[] {
  if (policy.enabled['prompt-exit'] && count === before.active) return [];
  const events: ProxyEvent[] = [{ kind: 'active', count }];
  return skipped.length > 0 ? [...events, { kind: 'lines-skipped', lines: skipped }] : events;
}

/**
 * Either no client ever connected, or a custom bootstrap does not emit the counter. Only the second is a reason to
 * wait.
 */
function afterMissingCounter(policy: ProxyPolicy, sigtermMs: number, atMs: number): TrafficWatch {
  if (!policy.enabled['missing-counter']) return { kind: 'ended', because: 'counter-missing' };
  if (policy.emitsAllCounters)
    return { kind: 'due', atMs, consecutiveErrors: 0, active: 0, consecutiveZeros: requiredZeros(policy) };
  return { kind: 'timer', untilMs: sigtermMs + policy.terminationDrainMs, because: 'counter-missing' };
}
