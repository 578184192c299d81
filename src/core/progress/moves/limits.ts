// How many moves may run at the same time, and how many may fail.
import { mostRunning, type Wave } from '../../rollout/fleet/index.ts';
import { parseRfc3339 } from '../../std/rfc3339.ts';
import { failureCounter, isFailure, mostFailures, type Stop } from '../index.ts';
import { isUrgent, type Move, type Pending, stopKey } from './pending.ts';

/** If fewer namespaces have all places, each further one can still move one pod. */
const fewestNamespaces = 25;
/** A move that takes this long waits for connections, or does not end. One whose image cannot be pulled has failed by then. */
const slowMs = 150_000;

/** @param draining the uids of running pods that wait for connections */
export function hasRoom(move: Move, running: readonly Move[], draining: ReadonlySet<string>): boolean {
  const { namespace, kind, name, pod, beganMs } = move;
  const counted = running.filter((each) => priorityOf(each) >= priorityOf(move));
  const isInNamespace = (each: Move): boolean => each.namespace === namespace;
  // An upgrade waits, so that bridges never serve all pods of a workload, and their connections are not cut at the same time.
  const mayOverlap = (each: Move): boolean =>
    needsNoTurn(move) || (isUrgent(move) && (each.isStalled === true || draining.has(each.pod.uid)));
  const isSameWorkload = (each: Move): boolean =>
    each.pod.uid === pod.uid || (each.name === name && each.kind === kind && !mayOverlap(each));
  const own = counted.filter(isInNamespace).length;
  if (own >= mostRunning / 2 || running.filter(isInNamespace).some(isSameWorkload)) return false;
  if (counted.length < mostRunning) return true;
  const mayExceed = isUrgent(move) || counted.some((each) => beganMs - each.beganMs >= slowMs);
  return (
    mayExceed &&
    own === 0 &&
    counted.length < mostRunning + fewestNamespaces &&
    namespacesOf(counted) < fewestNamespaces
  );
}

/** Moves can wait ten minutes for connections to end. So upgrades take no places from rollbacks, and neither takes any from repairs. */
const priorityOf = (move: Move): number => (move.hasCrashed === true ? 2 : Number(isUrgent(move)));

const needsNoTurn = ({ hasCrashed, isRecalled, isStalled }: Move): boolean =>
  hasCrashed === true || isRecalled === true || isStalled === true;

const namespacesOf = (moves: readonly Move[]): number => new Set(moves.map(({ namespace }) => namespace)).size;

/** The last move of each workload that has succeeded lately, by `stopKey`. */
export type Successes = ReadonlyMap<string, { readonly to: string; readonly atMs: number }>;

/** An old success says little, because the configuration may have changed since. */
const successLastsMs = 600_000;

const recent = (successes: Successes, nowMs: number) =>
  successes.entries().filter(([, { atMs }]) => nowMs - atMs < successLastsMs);

export function withSuccess(successes: Successes, move: Move, nowMs: number): Successes {
  return new Map(recent(successes, nowMs)).set(stopKey(move), { to: move.to, atMs: nowMs });
}

interface Results {
  readonly stops: readonly Stop[];
  readonly successes: Successes;
  readonly waves: readonly Wave[];
}

const longWaitMs = 600_000;

/** The namespaces that have waited ten minutes. They take turns, and may use one spare place if they have no moving pod. */
export function longWaiting(waves: readonly Wave[], nowMs: number): ReadonlySet<string> {
  const old = waves.filter(({ since }) => nowMs - (parseRfc3339(since) ?? 0) >= longWaitMs);
  return new Set(old.flatMap(({ namespaces }) => namespaces));
}

/**
 * Slow start: three pods try a revision at a time. Each workload that has succeeded lately adds a place, and failures take places away.
 * One success proves little, because that pod may have no readiness probe, and failures take longer. Slow moves take no place.
 * Urgent moves neither take nor add one, because a tenant can begin any number of them with a hold.
 */
export function slowStartTest({ stops, successes, waves }: Results, nowMs: number) {
  const waiting = longWaiting(waves, nowMs);
  const failures = failureCounter(stops);
  const succeeded = Map.groupBy(recent(successes, nowMs), ([, { to }]) => to);
  return (move: Move, running: readonly Move[]): boolean => {
    const { namespace, to } = move;
    const most = mostFailures + (succeeded.get(to)?.length ?? 0);
    const tries = running.filter((each) => !isUrgent(each) && each.to === to && nowMs - each.beganMs < slowMs);
    const own = tries.filter((each) => each.namespace === namespace);
    // Without the spare place, one tenant could keep all places, with moves that neither fail nor succeed.
    const spare = own.length === 0 && waiting.has(namespace) ? 1 : 0;
    return tries.length + failures.namespaces(to) < most + spare && own.length + failures.workloads(move) < most;
  };
}

/** A failure that stops other upgrades stays when its own workload is held or deleted. Otherwise each hold would let the next workload fail. */
export function stopsOthersTest(stops: readonly Stop[], pending: readonly Pending[]): (stop: Stop) => boolean {
  const { isStopped, isStoppedForAll } = failureCounter(stops);
  const keyOf = ({ namespace, to }: Stop | Pending): string => (isStoppedForAll(to) ? to : `${namespace}/${to}`);
  const stopped = new Set(pending.filter((each) => each.reason === 'upgrade' && isStopped(each)).map(keyOf));
  return (stop) => isFailure(stop) && stopped.has(keyOf(stop));
}
