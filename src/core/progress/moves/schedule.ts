// The mover's state machine: which moves begin now, and what follows from their results. For one pod:
//
//   pending ──(due, within the limits)──▶ running ──▶ moved
//      ▲  ▲                                  ├──▶ refused, later ──┐
//      │  │                                  └──▶ failed ──┐       │
//      │  └────────(the Mesh is paused and resumed)────────┘       │
//      └───────────────────────(back-off)──────────────────────────┘

import { moveCostMs, type Wave, type Way } from '../../rollout/fleet/index.ts';
import { escapeControls } from '../../std/escape-controls.ts';
import { withoutUndefined } from '../../std/json.ts';
import { validRevisionName } from '../../workload/index.ts';
import { isFailure, type MoverState, type Stop } from '../index.ts';
import { againMs, lastTry, nextTry, type Try, triedKey } from './back-off.ts';
import { beginTimes, wavesOf } from './due.ts';
import { hasRoom, type Successes, slowStartTest, stopsOthersTest, withSuccess } from './limits.ts';
import { isUrgent, type Move, type MoveRules, type Pending, reasons, stopKey } from './pending.ts';
import { noTurns, type Turns, takeTurns, turnRanks } from './turns.ts';

export type MoveResult =
  /** `staysBecause`: why a bridge still serves the pod. `uncheckedBecause`: why the proxy of a new pod was not checked. */
  | {
      readonly kind: 'moved';
      readonly way: Way;
      /** Set if the mover first had to finish an earlier move: the revision of that move. */
      readonly to?: string;
      readonly staysBecause?: string;
      readonly uncheckedBecause?: string;
    }
  /** `pauseMs`: no pod of the workload is tried for this time. */
  | ({
      readonly kind: 'failed' | 'refused';
      readonly way: Way;
      readonly to?: string;
      readonly because: string;
      readonly pauseMs?: number | undefined;
    } & Pick<Stop, 'remedy' | 'cause'>)
  /** Nothing is wrong with the pod. For example, it is starting or has gone. `isSoon`: the pod has to be watched, so it gets no back-off. */
  | { readonly kind: 'later'; readonly because: string; readonly isSoon?: true };

export interface Schedule {
  readonly waves: readonly Wave[];
  readonly stops: readonly Stop[];
  readonly running: readonly Move[];
  /** The uids of the running pods that wait for connections to end, or for another pod. New connections already reach their new proxy. */
  readonly draining: ReadonlySet<string>;
  /** Pods that were tried and are still pending, by `triedKey`. */
  readonly tried: ReadonlyMap<string, Try>;
  readonly successes: Successes;
  /** The moves so far have used up `proxiesPerMinute` until then. */
  readonly spentUntilMs: number;
  readonly turns: Turns;
}

/** The time between two calls of `nextMoves`. */
export const passMs = 2000;

export function firstSchedule(saved: MoverState | undefined, nowMs: number): Schedule {
  const { waves = [], stops = [] } = saved ?? {};
  const idle = { running: [], draining: new Set<string>(), tried: new Map(), successes: new Map() };
  return { waves, stops, ...idle, turns: noTurns, spentUntilMs: nowMs };
}

export function nextMoves(
  rules: MoveRules,
  before: Schedule,
  pending: readonly Pending[],
  nowMs: number,
): readonly [Schedule, readonly Move[]] {
  const costMs = moveCostMs(rules.fleet.mover);
  const schedule = { ...withoutFinished(before, pending), waves: wavesOf(before.waves, pending, nowMs) };
  const running = [...schedule.running];
  // An idle mover saves up only for one pass.
  let spentUntilMs = Math.max(schedule.spentUntilMs, nowMs - passMs - costMs);
  const mayTry = slowStartTest(schedule, nowMs);
  for (const move of candidates(rules, schedule, pending, nowMs)) {
    if (spentUntilMs + costMs > nowMs) break;
    if (!hasRoom(move, running, schedule.draining) || !(isUrgent(move) || mayTry(move, running))) continue;
    running.push(move);
    spentUntilMs += costMs;
  }
  const begun = running.slice(schedule.running.length);
  return [{ ...schedule, running, spentUntilMs, turns: takeTurns(schedule.turns, begun) }, begun];
}

/** A refusal also ends when a pod of the workload is marked as moving. A try alone is not enough, because most are refused again. */
function withoutFinished(schedule: Schedule, pending: readonly Pending[]): Schedule {
  if (schedule.stops.length + schedule.tried.size === 0) return schedule;
  const workloads = new Set(pending.map(stopKey));
  const tried = new Map(schedule.tried);
  const finished = new Set(tried.keys());
  for (const each of pending)
    for (const uid of each.pods.keys()) {
      finished.delete(triedKey(uid, each, false));
      finished.delete(triedKey(uid, each, true));
    }
  for (const key of finished) tried.delete(key);
  const begun = new Set(pending.filter(({ reason }) => reason === 'interrupted').map(stopKey));
  const unread = new Set(pending.filter(({ isOwnerUnread }) => isOwnerUnread).map(({ namespace }) => namespace));
  const stopsOthers = stopsOthersTest(schedule.stops, pending);
  const isNeeded = (stop: Stop) => workloads.has(stopKey(stop)) || unread.has(stop.namespace) || stopsOthers(stop);
  const stops = schedule.stops.filter((stop) => isNeeded(stop) && (isFailure(stop) || !begun.has(stopKey(stop))));
  return { ...schedule, tried, stops };
}

/** One pod of each group that may move now, in the order of risk. */
function candidates(rules: MoveRules, schedule: Schedule, all: readonly Pending[], nowMs: number): readonly Move[] {
  const mayBegin = (uid: string): boolean => !schedule.draining.has(uid);
  const pending = all.filter(({ pods }) => pods.keys().some(mayBegin));
  const beginMs = beginTimes(rules, schedule, pending, nowMs);
  const triedOf = (uid: string, of: Pending) => lastTry(schedule.tried, uid, of);
  const ranked = pending.flatMap((each) => {
    if (beginMs(each) > nowMs || (each.isOwnerUnread && !each.hasCrashed)) return [];
    const [uid, name] =
      each.pods.entries().find(([id]) => mayBegin(id) && triedOf(id, each) === undefined) ??
      each.pods.entries().find(([id]) => mayBegin(id) && againMs(triedOf(id, each), each) <= nowMs) ??
      [];
    if (uid === undefined || name === undefined) return [];
    const rank = rankOf(each, triedOf(uid, each)?.count ?? 0, rules, schedule);
    return { rank, move: { pod: { uid, name }, beganMs: nowMs, ...each } };
  });
  return ranked.sort((a, b) => compareRanks(a.rank, b.rank)).map(({ move }) => move);
}

/** Lower ranks begin first. A later number counts only if the earlier ones are equal. */
function rankOf(pending: Pending, tries: number, { fleet }: MoveRules, { turns }: Schedule): readonly number[] {
  const isProduction = pending.bucket === fleet.defaultBucket;
  return [
    ...turnRanks(turns, pending),
    tries,
    reasons.indexOf(pending.reason),
    Number(isUrgent(pending) ? !isProduction : isProduction), // production goes back first and forward last
    -pending.pods.size, // large workloads take longest
  ];
}

function compareRanks(a: readonly number[], b: readonly number[]): number {
  const index = a.findIndex((value, i) => value !== b[i]);
  return (a[index] ?? 0) - (b[index] ?? 0);
}

export function markDraining(schedule: Schedule, { pod }: Move): Schedule {
  return schedule.draining.has(pod.uid) ? schedule : { ...schedule, draining: new Set(schedule.draining).add(pod.uid) };
}

/** Also a pod that has moved gets a back-off, because the watch reports the change later. */
export function endMove(schedule: Schedule, move: Move, result: MoveResult, nowMs: number): Schedule {
  const key = triedKey(move.pod.uid, move);
  const pauseMs = result.kind === 'refused' ? result.pauseMs : undefined;
  const last = result.kind === 'later' && result.isSoon ? undefined : lastTry(schedule.tried, move.pod.uid, move);
  const next = nextTry(last, move, nowMs, pauseMs);
  const keys = pauseMs === undefined ? [key] : Array.from(move.pods.keys(), (uid) => triedKey(uid, move));
  return {
    ...schedule,
    running: schedule.running.filter((each) => each !== move),
    draining: new Set(schedule.draining.values().filter((uid) => uid !== move.pod.uid)),
    tried: new Map([...schedule.tried, ...keys.map((each) => [each, next] as const)]),
    successes: result.kind === 'moved' ? withSuccess(schedule.successes, move, nowMs) : schedule.successes,
    stops: stopsAfter(schedule.stops, move, result),
  };
}

function stopsAfter(stops: readonly Stop[], move: Move, result: MoveResult): readonly Stop[] {
  const before = stops.find((stop) => stopKey(stop) === stopKey(move));
  if (result.kind === 'later' || (before !== undefined && isFailure(before))) return stops;
  const others = stops.filter((stop) => stop !== before);
  if (result.kind === 'moved') return others;
  const { namespace, kind, name, to, pod } = move;
  const [message, remedy] = [shortened(`${pod.name}: ${result.because}`), shortened(remedyOf(move, result))];
  const from = result.kind === 'failed' ? validRevisionName(move.from) : undefined;
  const more = withoutUndefined({ cause: result.cause, from });
  return [...others, { namespace, kind, name, to, because: `move-${result.kind}`, message, remedy, ...more }];
}

/** Krispr's webhook keeps new pods from the revision, but not if their template or namespace has its label. */
export function remedyOf({ reason, namespace, from, to }: Pending, { kind, remedy }: Unmoved): string {
  if (kind !== 'failed' || reason !== 'upgrade') return remedy;
  const hold = `fairway hold -n ${namespace} --revision ${validRevisionName(from)} --because REASON`;
  return `${remedy}. New pods may still get ${to}; to prevent that, run in this cluster: ${hold}`;
}

type Unmoved = Extract<MoveResult, { readonly remedy: string }>;

const shortened = (text: string): string => escapeControls(text).slice(0, 400);

/** All workloads are tried again at once. */
export function forgetFailures(schedule: Schedule): Schedule {
  return { ...schedule, stops: schedule.stops.filter((stop) => !isFailure(stop)), tried: new Map() };
}
