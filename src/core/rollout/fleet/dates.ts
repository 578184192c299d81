// How long the mover needs, and the promised end of an upgrade that follows from it. `plan` and `status` use the same arithmetic.
import { dayMs } from '../../std/duration.ts';
import { type FleetMover, machineUpdateMs, mostRunning, moveCostMs, spreadShare, unavailableLimit } from './mover.ts';
import type { CompletionBound } from './settings.ts';
import { afterOpenMs } from './windows.ts';

/** Pods or virtual machines that the mover has to move. */
export interface Work {
  /** Their number in each workload. */
  readonly sizes: readonly number[];
  /** Whether all of them go to an older revision. */
  readonly isBack: boolean;
}

/** Namespaces whose pods or virtual machines have had to move to a revision since the same time. */
export interface Wave {
  readonly to: string;
  /** In RFC 3339. */
  readonly since: string;
  readonly namespaces: readonly string[];
}

/** With the pace `deadline`, the mover plans to finish this long before the promised date. */
export const deadlineReserveMs = dayMs;

interface Upgrade {
  /** Of pods without the mover. Undefined: only machines move. */
  readonly unaided: CompletionBound | undefined;
  /** Undefined if the mover has no way for some of the pods. */
  readonly pods: Work | undefined;
  readonly machines: Work;
}

/** If only machines move, the times of pods are 0. */
export interface PromisedBound extends CompletionBound {
  /** Until the mover has moved all pods. Absent unless that is sooner than without it. */
  readonly moverMs?: number;
  /** Until all virtual machines are updated. Absent if none moves. */
  readonly machinesMs?: number;
}

/** The assumed time from a commit until the mover has read it. */
const deliveryMs = 10 * 60_000;
const podMoveMs = 30_000;
const withoutPods: CompletionBound = { ageMs: 0, nodeLifetimeMs: 0, drainMs: 0, totalMs: 0, assumedLifetime: false };

/** The longest time from an edit until everything has moved. Pods and virtual machines move at the same time. */
export function promisedBound(mover: FleetMover, upgrade: Upgrade, editedMs: number): PromisedBound {
  const { unaided = withoutPods, pods, machines } = upgrade;
  const nowMs = editedMs + deliveryMs;
  const times = { sinceMs: nowMs, nowMs };
  const paceMs = typeof mover.pace === 'number' ? mover.pace : 0;
  const moverMs = pods && Math.max(paceMs, podsMovedByMs(mover, pods, times) - editedMs);
  const bound =
    moverMs !== undefined && moverMs < unaided.totalMs ? { ...unaided, moverMs, totalMs: moverMs } : unaided;
  if (machines.sizes.length === 0) return bound;
  const spreadMs = machines.isBack ? 0 : mover.machines.spreadMs;
  const machinesMs = Math.max(spreadMs, machinesMovedByMs(mover, machines, times) - editedMs);
  return { ...bound, machinesMs, totalMs: Math.max(bound.totalMs, machinesMs) };
}

interface Times {
  /** When the work began. */
  readonly sinceMs: number;
  readonly nowMs: number;
  /** The promised date, for the pace `deadline`. */
  readonly deadlineMs?: number | undefined;
}

/** When the mover has moved the pods, even if all of them wait until the last one is due. Infinite if it does not move them. */
export function podsMovedByMs(mover: FleetMover, work: Work, { sinceMs, nowMs, deadlineMs }: Times): number {
  const { pace } = mover;
  const busyMs = podsBusyMs(mover, work);
  if (pace === 0 && work.isBack) return nowMs + busyMs;
  if (typeof pace === 'number') return afterOpenMs(mover, Math.max(nowMs, sinceMs + pace * spreadShare), busyMs);
  if (pace === 'off' || deadlineMs === undefined) return Number.POSITIVE_INFINITY;
  return Math.max(deadlineMs, afterOpenMs(mover, nowMs, busyMs));
}

/** The rate limits all pods together, and the pods of one workload move one after the other. */
export function podsBusyMs(mover: FleetMover, { sizes }: Pick<Work, 'sizes'>): number {
  const eachMs = Math.max(moveCostMs(mover), podMoveMs / mostRunning);
  const atRateMs = Math.ceil((sizes.reduce((sum, size) => sum + size, 0) * eachMs) / 1000) * 1000;
  return sizes.reduce((most, size) => Math.max(most, size * podMoveMs), atRateMs);
}

/**
 * When the mover has updated the machines. A rollback ignores the spread, windows and freezes.
 * @param totals the whole size of each group, to which a percentage in `maxUnavailable` applies
 */
export function machinesMovedByMs(
  mover: FleetMover,
  { sizes, isBack }: Work,
  { sinceMs, nowMs }: Times,
  totals = sizes,
): number {
  const rounds = sizes.map((size, i) => Math.ceil(size / unavailableLimit(mover.machines, totals[i] ?? size)));
  const busyMs = machineUpdateMs * rounds.reduce((most, each) => Math.max(most, each), 0);
  if (isBack) return nowMs + busyMs;
  return afterOpenMs(mover, Math.max(nowMs, sinceMs + mover.machines.spreadMs * spreadShare), busyMs);
}
