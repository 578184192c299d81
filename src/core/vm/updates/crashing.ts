// Finds machines whose proxy keeps crashing after an upgrade. Their WorkloadEntries look healthy between the crashes.
import { dayMs } from '../../std/duration.ts';
import { rolloutStartMs, sortMachines, type UpdateRules } from './decide.ts';
import { type CloudMachine, groupOf, isUpdating, isUpgradedTo, namespaceOf, revisionOf } from './machine.ts';

const watchedPerGroup = 10;

/** The first upgraded machines of each group. The mover asks them until the group is finished, and until a day after its spread. */
export function watchedMachines(
  machines: readonly CloudMachine[],
  rules: UpdateRules,
  nowMs: number,
): readonly CloudMachine[] {
  return [...Map.groupBy(machines, groupOf).values()].flatMap((group) => {
    const namespace = group[0] && namespaceOf(group[0]);
    const target = namespace && rules.targetOf(namespace);
    if (target === undefined) return [];
    const endMs = (rolloutStartMs(group, target, nowMs) ?? Number.NEGATIVE_INFINITY) + rules.mover.machines.spreadMs;
    if (nowMs > endMs + dayMs && group.every((each) => revisionOf(each) === target)) return [];
    const upgraded = group.filter((each) => isUpgradedTo(target, each) && !isUpdating(each));
    return sortMachines(upgraded, rules).slice(0, watchedPerGroup);
  });
}
