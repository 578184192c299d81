// Finds machines whose proxy keeps crashing after an upgrade. Their WorkloadEntries look healthy between the crashes.
import { dayMs } from '../../std/duration.ts';
import { rolloutStartMs, sortMachines, type UpdateRules } from './decide.ts';
import {
  type CloudMachine,
  groupOf,
  isUpdating,
  isUpgradedTo,
  type Machine,
  revisionOf,
  targetFor,
} from './machine.ts';

const watchedPerGroup = 10;
const rememberedMs = 60 * 60_000;

/** The machines that the mover checks for crashes: the first upgraded ones of each group. The checks of a finished group end one day after its spread. */
export function watchedMachines(
  machines: readonly CloudMachine[],
  rules: UpdateRules,
  nowMs: number,
): readonly CloudMachine[] {
  const { spreadMs, stopAfterFailures } = rules.mover.machines;
  return [...Map.groupBy(machines, groupOf).values()].flatMap((group) => {
    const target = group[0] && targetFor(group[0], rules.targetOf);
    if (target === undefined) return [];
    const endMs = (rolloutStartMs(group, target, nowMs) ?? Number.NEGATIVE_INFINITY) + spreadMs;
    if (nowMs > endMs + dayMs && group.every((each) => revisionOf(each) === target)) return [];
    const upgraded = group.filter((each) => isUpgradedTo(target, each) && !isUpdating(each));
    return sortMachines(upgraded, rules).slice(0, Math.max(watchedPerGroup, stopAfterFailures));
  });
}

/** When each machine last reported repeated crashes, by its ID and revision. */
export type CrashTimes = ReadonlyMap<string, number>;

/** Sets `isCrashing`. A machine that stops answering keeps that mark for an hour. Otherwise one missed report would let a stopped group continue. */
export function markCrashing(observed: readonly Machine[], rules: UpdateRules, nowMs: number, last?: CrashTimes) {
  const times = new Map<string, number>();
  const machines = observed.map((machine): Machine => {
    const key = `${machine.id} ${revisionOf(machine)}`;
    const lastMs = machine.report === undefined ? last?.get(key) : undefined;
    const seenMs = hasCrashed(machine) ? nowMs : lastMs;
    if (seenMs === undefined || nowMs - seenMs >= rememberedMs) return machine;
    if (!isUpgradedTo(targetFor(machine, rules.targetOf), machine)) return machine;
    times.set(key, seenMs);
    return { ...machine, isCrashing: true };
  });
  return { machines, times };
}

/** A single crash does not count, because the revision may not be its cause. */
function hasCrashed(machine: Machine): boolean {
  const { serving, crashes = 0 } = machine.report ?? {};
  return serving === revisionOf(machine) && crashes >= 2;
}
