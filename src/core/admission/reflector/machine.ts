// The state machine of a list and watch against a Kubernetes API server: which request to send next, when, and which
// objects changed. It holds only keys and resource versions, not the objects. It sends one request at a time, waits at
// least a second after a failure, and ends a watch that has been silent for too long.
//
//             start                    last page
//    idle ───────────▶ listing ◀──┐  ───────────▶ watching ──┐
//                        │  ▲     └ page             │  ▲    │ closed, failed, silent or too long
//                 failed │  │ due, without a version │  │    ▼
//                        ▼  │                        │  └─ waiting (watches again from the last version)
//                       waiting (lists again)   ◀────┘ 410: the version has expired
//
// Now and then, a check follows the end of a watch: a list of exactly the version that the watch has reached. Each
// difference is an event that the server did not send. If the check fails, the next watch starts as usual.
// After a restore of etcd the version can be in the future. Then watches are silent, so a check follows, and its 504 leads to a new list.
//
// A watch that stays behind is replaced by a new list (`lag.ts`).
//
// A page that is too long or times out is requested again at once with fewer objects. Later pages grow again.
//
//    stop leads from every state to stopped, which ignores all inputs.
import type { Prng } from '../../std/prng.ts';
import { afterList, afterPause, keepsPausing, type Lag, noLag, shouldSkipEvents } from './lag.ts';
import { grownLimit, shrunkLimit } from './page-bytes.ts';

export interface Policy {
  readonly pageSize: number;
  /** The time-out that a watch requests from the server: `watchSeconds` plus a random part of `watchSpreadSeconds`. */
  readonly watchSeconds: number;
  readonly watchSpreadSeconds: number;
  /** How long after that time-out the client ends the watch itself. */
  readonly graceMs: number;
  /** A watch that has received a bookmark ends after this time without a message. */
  readonly silenceMs: number;
  readonly minDelayMs: number;
  readonly maxDelayMs: number;
  /** After a watch of this length, the next failure starts with the shortest delay again. */
  readonly healthyMs: number;
  /** Time between two checks on average; the real time is up to half as long or as short again. */
  readonly checkMs: number;
}

export const defaultPolicy: Policy = {
  pageSize: 500,
  watchSeconds: 300,
  watchSpreadSeconds: 300,
  graceMs: 5000,
  // The server sends a bookmark every minute.
  silenceMs: 150_000,
  minDelayMs: 1000,
  maxDelayMs: 30_000,
  healthyMs: 5000,
  checkMs: 4 * 3_600_000,
};

export type Input =
  | { readonly kind: 'start' }
  | { readonly kind: 'stop' }
  /** One page of a list. The last one has no `continue`. */
  | { readonly kind: 'page'; readonly items: readonly Item[]; readonly version: string; readonly continue?: string }
  /**
   * A request failed, or the stream contained an ERROR event. Status 410: the version or the continue token has
   * expired.
   */
  | {
      readonly kind: 'failed';
      readonly status?: number;
      readonly retryAfterMs?: number;
      /** A page was longer than the client accepts, so it is requested again with fewer objects. */
      readonly isTooLong?: boolean;
    }
  | { readonly kind: 'changed'; readonly item: Item }
  | { readonly kind: 'deleted'; readonly item: Item }
  | { readonly kind: 'bookmark'; readonly version: string }
  /** The client has paused for this time to save processor time, and events have waited meanwhile. */
  | { readonly kind: 'paused'; readonly ms: number }
  /** The server ended the stream normally. */
  | { readonly kind: 'closed' }
  /** The timer has expired. */
  | { readonly kind: 'due' };

export interface Item {
  readonly key: string;
  readonly version: string;
}

export type Effect =
  /** `at`: the state at exactly this version; absent: the current state. */
  | { readonly kind: 'list'; readonly limit: number; readonly continue?: string; readonly at?: string }
  | { readonly kind: 'watch'; readonly version: string; readonly seconds: number }
  /** Cancels the current request. None of its inputs may follow. */
  | { readonly kind: 'abort' }
  /** Sets the timer, and replaces the previous one. */
  | { readonly kind: 'timer'; readonly atMs: number }
  | { readonly kind: 'put'; readonly key: string }
  | { readonly kind: 'remove'; readonly key: string }
  /** A check has found this many objects whose last event was missed. */
  | { readonly kind: 'missed'; readonly count: number }
  /** The first list is complete. */
  | { readonly kind: 'synced' };

export interface State {
  readonly at: 'idle' | 'listing' | 'watching' | 'waiting' | 'stopped';
  /** Resource versions by key. Changed in place, because there may be 150,000. */
  readonly known: Map<string, string>;
  /** Keys that the current list has returned. */
  readonly listed: Set<string>;
  /** Where the next watch starts; undefined if a list is needed first. While listing, it is defined only in a check. */
  readonly version: string | undefined;
  readonly synced: boolean;
  readonly failures: number;
  /** When the last request was sent. */
  readonly sentMs: number;
  /** When that request is cancelled. */
  readonly untilMs: number;
  /** When the server last sent a page, an event or a bookmark. */
  readonly lastMessageMs: number;
  /** Whether the current watch has received a bookmark. */
  readonly hasBookmarks: boolean;
  /** The number of objects and the continue token of the last page that was requested. */
  readonly page: { readonly limit: number; readonly continue?: string } | undefined;
  /** When the next check is due. */
  readonly checkAtMs: number;
  /** When the first page of the last list was requested. */
  readonly listBeganMs: number;
  readonly lag: Lag;
}

export interface Context {
  readonly policy: Policy;
  readonly prng: Prng;
  readonly nowMs: number;
}

type Step = readonly [State, readonly Effect[]];

export function initialState(nowMs: number): State {
  return {
    at: 'idle',
    known: new Map(),
    listed: new Set(),
    version: undefined,
    synced: false,
    failures: 0,
    sentMs: nowMs,
    untilMs: nowMs,
    lastMessageMs: nowMs,
    hasBookmarks: false,
    page: undefined,
    checkAtMs: Number.POSITIVE_INFINITY,
    listBeganMs: nowMs,
    lag: noLag,
  };
}

/** Whether the copy may be old: its watch cannot keep up, or no watch runs, as during a list or a check. */
export function isBehind({ at, lag }: State, nowMs: number): boolean {
  return at !== 'watching' || keepsPausing(lag, nowMs);
}

/** Accepts every input in every state; one that does not fit the state changes nothing. */
export function transition(state: State, input: Input, context: Context): Step {
  if (input.kind === 'stop')
    return state.at === 'stopped' ? [state, []] : [{ ...state, at: 'stopped' }, [{ kind: 'abort' }]];
  switch (state.at) {
    case 'idle':
      return input.kind === 'start' ? request(state, context) : [state, []];
    case 'listing':
      return whileListing(state, input, context);
    case 'watching':
      return whileWatching(state, input, context);
    case 'waiting':
      return input.kind === 'due' ? request(state, context) : [state, []];
    case 'stopped':
      return [state, []];
  }
}

function request(state: State, context: Context): Step {
  if (state.version !== undefined && context.nowMs < state.checkAtMs) return watch(state, state.version, context);
  const { limit = context.policy.pageSize } = state.page ?? {};
  const begun = { ...state, listed: new Set<string>(), listBeganMs: context.nowMs, checkAtMs: nextCheckMs(context) };
  return list(begun, context, { limit });
}

function nextCheckMs({ policy, prng, nowMs }: Context): number {
  return nowMs + Math.round(policy.checkMs * (0.5 + prng.next()));
}

function list(state: State, { policy, nowMs }: Context, page: NonNullable<State['page']>): Step {
  const untilMs = nowMs + policy.maxDelayMs + policy.graceMs;
  const at = state.version === undefined || page.continue !== undefined ? {} : { at: state.version };
  const effect: Effect = { kind: 'list', ...page, ...at };
  return [{ ...state, at: 'listing', page, sentMs: nowMs, untilMs }, [effect, { kind: 'timer', atMs: untilMs }]];
}

function watch(state: State, version: string, { policy, prng, nowMs }: Context): Step {
  const seconds = policy.watchSeconds + Math.floor(prng.next() * policy.watchSpreadSeconds);
  const untilMs = nowMs + seconds * 1000 + policy.graceMs;
  const next: State = { ...state, at: 'watching', version, sentMs: nowMs, untilMs, hasBookmarks: false };
  return [
    next,
    [
      { kind: 'watch', version, seconds },
      { kind: 'timer', atMs: untilMs },
    ],
  ];
}

function whileListing(state: State, input: Input, context: Context): Step {
  if (input.kind === 'page') return takePage(state, input, context);
  if (input.kind === 'failed') {
    const { page } = state;
    if (input.status === 504) return fail({ ...state, version: undefined }, input, context);
    const isTooLarge = input.isTooLong === true || (input.status === undefined && isSlowList(state, context));
    if (!isTooLarge || page === undefined || page.limit === 1) return fail(state, input, context);
    // A list that began again would grow its pages, and fail at the same objects.
    return list(state, context, { ...page, limit: shrunkLimit(page.limit) });
  }
  if (input.kind === 'due') return cancel(fail(state, { kind: 'failed' }, context));
  return [state, []];
}

const slowPageMs = 10_000;

/** The API server can take a second to encode one large custom resource. Returns false during a check, because retries would delay the next watch. */
function isSlowList({ version, sentMs }: State, { nowMs }: Context): boolean {
  return version === undefined && nowMs - sentMs > slowPageMs;
}

function takePage(state: State, page: Extract<Input, { kind: 'page' }>, context: Context): Step {
  const changed = page.items.filter(({ key, version }) => {
    state.listed.add(key);
    if (state.known.get(key) === version) return false;
    state.known.set(key, version);
    return true;
  });
  const puts = changed.map(({ key }): Effect => ({ kind: 'put', key }));
  const received: State = { ...state, lastMessageMs: context.nowMs };
  const more = page.continue ?? '';
  const { pageSize } = context.policy;
  const last = state.page?.limit ?? pageSize;
  const limit = isSlowList(state, context) ? last : grownLimit(last, pageSize);
  const [next, effects] =
    more === '' ? finishList(received, page.version, context) : list(received, context, { limit, continue: more });
  return [next, [...puts, ...missed(state, puts), ...effects]];
}

/** Only a check compares the copy with the version that it should have. */
function missed({ version }: State, { length: count }: readonly Effect[]): readonly Effect[] {
  return version === undefined || count === 0 ? [] : [{ kind: 'missed', count }];
}

function finishList(state: State, version: string, context: Context): Step {
  const deleted = [...state.known.keys()].filter((key) => !state.listed.has(key));
  for (const key of deleted) state.known.delete(key);
  const removals = deleted.map((key): Effect => ({ kind: 'remove', key }));
  const synced: readonly Effect[] = state.synced ? [] : [{ kind: 'synced' }];
  const lag = afterList(state.lag, { beganMs: state.listBeganMs, nowMs: context.nowMs });
  const [next, effects] = watch({ ...state, listed: new Set(), page: undefined, synced: true, lag }, version, context);
  return [next, [...removals, ...missed(state, removals), ...synced, ...effects]];
}

function whileWatching(state: State, input: Input, context: Context): Step {
  switch (input.kind) {
    case 'changed':
      state.known.set(input.item.key, input.item.version);
      return receive(state, input.item.version, context, { kind: 'put', key: input.item.key });
    case 'deleted':
      state.known.delete(input.item.key);
      return receive(state, input.item.version, context, { kind: 'remove', key: input.item.key });
    case 'bookmark':
      return takeBookmark(state, input.version, context);
    case 'paused':
      return takePause(state, input.ms, context);
    case 'closed':
    case 'failed':
      return endWatch(state, input, context);
    case 'due':
      return overdue(state, context);
    default:
      return [state, []];
  }
}

function receive(state: State, version: string, { nowMs }: Context, ...effects: readonly Effect[]): Step {
  return [{ ...state, version, lastMessageMs: nowMs }, effects];
}

function takePause(state: State, pauseMs: number, context: Context): Step {
  const next = { ...state, lag: afterPause(state.lag, pauseMs, context.nowMs) };
  return shouldSkipEvents(next.lag, context.nowMs)
    ? cancel(request({ ...next, version: undefined }, context))
    : [next, []];
}

/** After the first bookmark of a watch, silence for `silenceMs` ends it, so the timer is set again. */
function takeBookmark(state: State, version: string, context: Context): Step {
  const [next, effects] = receive({ ...state, hasBookmarks: true }, version, context);
  return [next, state.hasBookmarks ? effects : [{ kind: 'timer', atMs: watchEndMs(next, context.policy) }]];
}

/** Messages since the timer was set may have moved the end of the watch. */
function overdue(state: State, context: Context): Step {
  const endMs = watchEndMs(state, context.policy);
  if (context.nowMs < endMs) return [state, [{ kind: 'timer', atMs: endMs }]];
  return cancel(endWatch(state, { kind: 'closed' }, context));
}

function watchEndMs({ untilMs, lastMessageMs, hasBookmarks }: State, { silenceMs }: Policy): number {
  return hasBookmarks ? Math.min(untilMs, lastMessageMs + silenceMs) : untilMs;
}

function cancel([state, effects]: Step): Step {
  return [state, [{ kind: 'abort' }, ...effects]];
}

function endWatch(state: State, input: Extract<Input, { kind: 'closed' | 'failed' }>, context: Context): Step {
  const isHealthy = context.nowMs - state.sentMs >= context.policy.healthyMs;
  // The server ends a watch that is too slow. So a watch that has delivered events does not increase the delay, which would add to its lag.
  const next: State = isHealthy || state.lastMessageMs > state.sentMs ? { ...state, failures: 0 } : state;
  if (input.kind === 'failed')
    return fail(input.status === 410 ? { ...next, version: undefined } : next, input, context);
  const wasSilent = state.lastMessageMs <= state.sentMs && context.nowMs - state.sentMs >= context.policy.silenceMs;
  if (wasSilent) return request({ ...next, checkAtMs: context.nowMs }, context);
  return isHealthy ? request(next, context) : fail(next, { kind: 'failed' }, context);
}

/**
 * Exponential back-off. Its upper half is random, so that replicas that lost the same server do not reconnect at the
 * same time.
 */
function fail(
  state: State,
  { retryAfterMs = 0 }: Extract<Input, { kind: 'failed' }>,
  { policy, prng, nowMs }: Context,
): Step {
  const full = Math.min(policy.maxDelayMs, policy.minDelayMs * 2 ** state.failures);
  const sinceLastMs = Math.max(0, nowMs - state.sentMs);
  const delay = Math.max(full * (0.5 + prng.next() / 2), retryAfterMs, policy.minDelayMs - sinceLastMs);
  const next: State = { ...state, at: 'waiting', failures: Math.min(state.failures + 1, 16) };
  return [next, [{ kind: 'timer', atMs: nowMs + Math.round(delay) }]];
}
