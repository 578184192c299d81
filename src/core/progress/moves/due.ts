// When pods are due to move, by the pace of fairway.yml.
import {
  afterOpenMs,
  completionBound,
  deadlineReserveMs,
  type Fleet,
  type FleetMover,
  podsBusyMs,
  spreadShare,
  type Wave,
} from '../../rollout/fleet/index.ts';
import { compareCodePoints } from '../../std/order.ts';
import { prng } from '../../std/prng.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { failureCounter, isFailure, type MoverState } from '../index.ts';
import { isUrgent, type MoveRules, type Pending, stopKey } from './pending.ts';

/** A namespace stays in its wave until its pods have moved, so edits for other namespaces do not change its dates. */
export function wavesOf(before: readonly Wave[], pending: readonly Pending[], nowMs: number): readonly Wave[] {
  const behind = new Map(
    pending.filter(({ reason }) => reason !== 'bridged').map(({ namespace, to }) => [namespace, to]),
  );
  const kept = before.flatMap((wave) => {
    const namespaces = wave.namespaces.filter((namespace) => behind.get(namespace) === wave.to);
    return namespaces.length === 0 ? [] : { ...wave, namespaces };
  });
  const known = new Set(kept.flatMap(({ namespaces }) => namespaces));
  const added = Map.groupBy(
    [...behind.keys()].filter((namespace) => !known.has(namespace)).sort(),
    (namespace) => behind.get(namespace) ?? '',
  );
  const since = new Date(nowMs).toISOString();
  return [...kept, ...Array.from(added, ([to, namespaces]) => ({ to, since, namespaces }))];
}

type Memory = Pick<MoverState, 'waves' | 'stops'>;

/** When each group would begin to move, without the limits, the earliest first. Infinity: never. */
export function forecastMoves(
  rules: MoveRules,
  saved: Memory | undefined,
  all: readonly Pending[],
  nowMs: number,
): readonly { readonly pending: Pending; readonly atMs: number }[] {
  const memory = { waves: wavesOf(saved?.waves ?? [], all, nowMs), stops: saved?.stops ?? [] };
  // The other pods of a workload wait for a running move, but they are not stopped.
  const beginMs = beginTimes(
    rules,
    memory,
    all.filter(({ reason }) => reason !== 'interrupted'),
    nowMs,
  );
  const moves = all.map((pending) => {
    const ms = beginMs(pending);
    return { pending, atMs: ms > nowMs && Number.isFinite(ms) ? afterOpenMs(rules.fleet.mover, ms, 0) : ms };
  });
  return moves.sort((a, b) => a.atMs - b.atMs || compareCodePoints(stopKey(a.pending), stopKey(b.pending)));
}

/** The earliest time at which each group may move: `nowMs` or later. Infinity: something has to change first. */
export function beginTimes(
  { fleet, isPaused }: MoveRules,
  { waves, stops }: Memory,
  all: readonly Pending[],
  nowMs: number,
): (pending: Pending) => number {
  const dueMs = dueTimes(fleet, waves, all);
  const openMs = afterOpenMs(fleet.mover, nowMs, 0);
  const failures = failureCounter(stops);
  const interrupted = all.filter(({ reason }) => reason === 'interrupted');
  const waiting = new Set([...stops.filter(isFailure), ...interrupted].map(stopKey));
  // The failure of a pod that has ended stays for a day, and must not stop a later hold or rollback.
  const lasting = stops.filter((stop) => isFailure(stop) && stop.keptUntil === undefined);
  const urgentWaiting = new Set([...lasting, ...interrupted.filter(({ isStalled }) => !isStalled)].map(stopKey));
  return (pending) => {
    const { reason } = pending;
    if (reason === 'interrupted' || reason === 'crashed') return nowMs;
    const blocked = isUrgent(pending) ? urgentWaiting : waiting;
    const isStopped =
      (blocked.size > 0 && blocked.has(stopKey(pending))) || (!isUrgent(pending) && failures.isStopped(pending));
    if (isPaused || isStopped || fleet.mover.pace === 'off') return Number.POSITIVE_INFINITY;
    if (isUrgent(pending)) return nowMs;
    return reason === 'bridged' ? openMs : Math.max(openMs, dueMs(pending));
  };
}

/** When it is the turn of an upgrade. */
function dueTimes(fleet: Fleet, waves: readonly Wave[], all: readonly Pending[]): (pending: Pending) => number {
  const { pace } = fleet.mover;
  const starts = new Map(
    waves.flatMap(({ since, namespaces }) => namespaces.map((each) => [each, parseRfc3339(since)] as const)),
  );
  const lastStartMs = lastStarts(fleet.mover, all);
  return (pending) => {
    const { namespace, bucket, from } = pending;
    if (pace === 0) return 0;
    const sinceMs = starts.get(namespace) ?? 0;
    if (typeof pace !== 'number')
      return lastStartMs(sinceMs + completionBound(fleet, [{ bucket, revision: from }], 0).totalMs);
    return sinceMs + pace * spreadShare * prng(stopKey(pending)).next();
  };
}

const hourMs = 3_600_000;

/** For a date, the last full hour after which windows and freezes leave enough time for all pods, and the reserve. */
function lastStarts(mover: FleetMover, all: readonly Pending[]): (dateMs: number) => number {
  const neededMs = deadlineReserveMs + podsBusyMs(mover, { sizes: all.map(({ pods }) => pods.size) });
  const known = new Map<number, number>();
  return (dateMs) => {
    const date = Math.floor(dateMs / hourMs);
    let [early, late] = [known.get(date) ?? date - 366 * 24, known.get(date) ?? date];
    while (early < late) {
      const middle = Math.ceil((early + late) / 2);
      if (afterOpenMs(mover, middle * hourMs, neededMs) <= date * hourMs) early = middle;
      else late = middle - 1;
    }
    known.set(date, early);
    return early * hourMs;
  };
}
