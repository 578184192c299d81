// A machine that was launched with the new revision has no previous one, so its way back could look like an upgrade.
import { groupOf, isUpdating, type Machine, revisionOf, type Tags, tagKeys } from './machine.ts';

/** The function returns the tags that give a machine the previous revision of its group, or undefined if it needs none. */
export function inheritedTagsFinder(
  machines: readonly Machine[],
  target: string,
): (machine: Machine) => Tags | undefined {
  const previousOf = ({ tags }: Machine): string => tags[tagKeys.previous] ?? '';
  const isSettled = (machine: Machine): boolean =>
    revisionOf(machine) === target && machine.isHealthy && !isUpdating(machine);
  const upgraded = machines.filter((each) => isSettled(each) && !['', target].includes(previousOf(each)));
  const byGroup = new Map(upgraded.map((each) => [groupOf(each), previousOf(each)]));
  return (machine) => {
    const previous = isSettled(machine) && previousOf(machine) === '' ? byGroup.get(groupOf(machine)) : undefined;
    return previous === undefined ? undefined : { [tagKeys.previous]: previous };
  };
}
