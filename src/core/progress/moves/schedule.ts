// The mover's state machine: which moves begin now, and what follows from their results. For one pod:
//
//   pending ──(due, within the limits)──▶ running ──▶ moved
//      ▲  ▲                                  ├──▶ refused, later ──┐
//      │  │                                  └──▶ failed ──┐       │
//      │  └────────(the Mesh is paused and resumed)────────┘       │
//      └───────────────────────(back-off)──────────────────────────┘

import { moveCostMs, type Wave } from '../../rollout/fleet/index.ts';
import { isFailure, type MoverState, type Stop } from '../index.ts';
import { againMs, lastTry, markStalled, nextTry, type Try, triedKey } from './back-off.ts';
import { beginTimes, wavesOf } from './due.ts';
import { hasRoom, longWaiting, type Successes, slowStartTest, withSuccess } from './limits.ts';
import { isUrgent, type Move, type MoveRules, type Pending, reasons } from './pending.ts';
import { type MoveResult, remainingStops, stopsAfter } from './stops.ts';
import { noTurns, type Turns, takeTurns, turnRanks } from './turns.ts';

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
  const schedule = { ...withoutFinished(before, pending, nowMs), waves: wavesOf(before.waves, pending, nowMs) };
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

function withoutFinished(schedule: Schedule, pending: readonly Pending[], nowMs: number): Schedule {
  if (schedule.stops.length + schedule.tried.size === 0) return schedule;
  const tried = new Map(schedule.tried);
  const finished = new Set(tried.keys());
  for (const each of pending)
    for (const uid of each.pods.keys()) {
      finished.delete(triedKey(uid, each, false));
      finished.delete(triedKey(uid, each, true));
    }
  for (const key of finished) tried.delete(key);
  return { ...schedule, tried, stops: remainingStops(schedule.stops, pending, nowMs) };
}

/** One pod of each group that may move now, in the order of risk. */
function candidates(rules: MoveRules, schedule: Schedule, all: readonly Pending[], nowMs: number): readonly Move[] {
  const mayBegin = (uid: string): boolean => !schedule.draining.has(uid);
  const pending = all.filter(({ pods }) => pods.keys().some(mayBegin)).map((each) => markStalled(schedule.tried, each));
  const beginMs = beginTimes(rules, schedule, pending, nowMs);
  const triedOf = (uid: string, of: Pending) => lastTry(schedule.tried, uid, of);
  const waiting = longWaiting(schedule.waves, nowMs);
  const ranked = pending.flatMap((each) => {
    if (beginMs(each) > nowMs || (each.isOwnerUnread && !each.hasCrashed)) return [];
    const [uid, name] =
      each.pods.entries().find(([id]) => mayBegin(id) && triedOf(id, each) === undefined) ??
      each.pods.entries().find(([id]) => mayBegin(id) && againMs(triedOf(id, each), each) <= nowMs) ??
      [];
    if (uid === undefined || name === undefined) return [];
    const turn = turnRanks(schedule.turns, each, waiting.has(each.namespace));
    const rank = [...turn, ...rankOf(each, triedOf(uid, each)?.count ?? 0, rules)];
    return { rank, move: { pod: { uid, name }, beganMs: nowMs, ...each } };
  });
  return ranked.sort((a, b) => compareRanks(a.rank, b.rank)).map(({ move }) => move);
}

/** Lower ranks begin first. A later number counts only if the earlier ones are equal. */
function rankOf(pending: Pending, tries: number, { fleet }: MoveRules): readonly number[] {
  const isProduction = pending.bucket === fleet.defaultBucket;
  return [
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

export function markDraining(schedule: Schedule, { pod }: Move, isDraining: boolean): Schedule {
  if (schedule.draining.has(pod.uid) === isDraining) return schedule;
  return { ...schedule, draining: schedule.draining.symmetricDifference(new Set([pod.uid])) };
}

/** Also a pod that has moved gets a back-off, because the watch reports the change later. */
export function endMove(schedule: Schedule, move: Move, result: MoveResult, nowMs: number): Schedule {
  const key = triedKey(move.pod.uid, move);
  const pauseMs = result.kind === 'refused' ? result.pauseMs : undefined;
  const last = result.kind === 'later' && result.isSoon ? undefined : lastTry(schedule.tried, move.pod.uid, move);
  const next = nextTry(last, move, nowMs, pauseMs);
  const keys = pauseMs === undefined ? [key] : Array.from(move.pods.keys(), (uid) => triedKey(uid, move));
  return {
    ...markDraining(schedule, move, false),
    running: schedule.running.filter((each) => each !== move),
    tried: new Map([...schedule.tried, ...keys.map((each) => [each, next] as const)]),
    successes:
      result.kind === 'moved' && !isUrgent(move) ? withSuccess(schedule.successes, move, nowMs) : schedule.successes,
    stops: stopsAfter(schedule.stops, move, result, nowMs),
  };
}

/** All workloads are tried again at once. */
export function forgetFailures(schedule: Schedule): Schedule {
  return { ...schedule, stops: schedule.stops.filter((stop) => !isFailure(stop)), tried: new Map() };
}
