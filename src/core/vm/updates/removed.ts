// Machines that an update has made unhealthy, and that are gone since. A group with auto-healing replaces them, tags included.
import { type Group, isBroken, limitOf } from './group.ts';
import {
  groupOf,
  isChanging,
  isUpdating,
  isUpgradedTo,
  type Machine,
  revisionOf,
  tagKeys,
  targetFor,
  updateStartOf,
} from './machine.ts';

/** The machines that the change to their namespace's revision has broken, or may be breaking, as they were last seen. */
export interface BrokenMachines {
  readonly present: readonly Machine[];
  readonly removed: readonly Machine[];
  /** The groups in which all machines have had the revision, by `rolloutKey`. Later losses are ordinary replacements. */
  readonly finished?: ReadonlySet<string>;
  /** The last pass has begun their upgrades. */
  readonly begun?: readonly Machine[];
}

/** @param last the result of the last pass */
export function rememberBroken(
  last: BrokenMachines | undefined,
  machines: readonly Machine[],
  targetOf: TargetOf,
): BrokenMachines {
  const finished = finishedGroups(machines, targetOf, last?.finished);
  const isCounted = brokenTest(targetOf, finished);
  // Compute Engine creates a machine again with the same name, but without the mover's tags.
  const kept = new Set(machines.filter(({ tags }) => tagKeys.updating in tags).map(({ id }) => id));
  // A list of EC2 can lack tags that were just set.
  const listed = new Set(machines.map(({ id }) => id));
  const { present = [], begun = [] } = last ?? {};
  const gone = [...present.filter(({ id }) => !kept.has(id)), ...begun.filter(({ id }) => !listed.has(id))];
  const byUpdate = new Map([...(last?.removed ?? []), ...gone].map((each) => [updateKey(each), each]));
  return { present: machines.filter(isCounted), removed: [...byUpdate.values()].filter(isCounted), finished };
}

type TargetOf = (namespace: string) => string | undefined;

const rolloutKey = (machine: Machine, targetOf: TargetOf): string =>
  `${groupOf(machine)} ${targetFor(machine, targetOf)}`;

function finishedGroups(machines: readonly Machine[], targetOf: TargetOf, before?: ReadonlySet<string>) {
  const hasArrived = (each: Machine): boolean => revisionOf(each) === targetFor(each, targetOf);
  const groups = Map.groupBy(machines, (each) => rolloutKey(each, targetOf));
  return new Set(groups.entries().flatMap(([key, all]) => (before?.has(key) || all.every(hasArrived) ? [key] : [])));
}

function brokenTest(targetOf: TargetOf, finished: ReadonlySet<string>) {
  return (machine: Machine): boolean => {
    const target = targetFor(machine, targetOf);
    if (target === undefined) return false;
    const isDown = !machine.isHealthy || machine.isCrashing === true;
    if (!isUpdating(machine))
      return isDown && isUpgradedTo(target, machine) && !finished.has(rolloutKey(machine, targetOf));
    // A healthy machine can break and be removed before the next pass. It counts only in an upgrade, because a rollback must go on.
    const isSuspect = isChanging(machine) && !updateStartOf(machine).isRollback;
    return (!machine.isHealthy || isSuspect) && isBroken({ ...machine, isHealthy: false }, { target });
  };
}

const updateKey = ({ id, tags }: Machine): string => `${id} ${tags[tagKeys.updating]}`;

/** Adds the machines whose upgrade has just begun, because they can break and be removed before the next pass. */
export function rememberBegun(known: BrokenMachines, begun: readonly Machine[]): BrokenMachines {
  const upgraded = begun.filter((each) => updateStartOf(each).wasHealthy && !updateStartOf(each).isRollback);
  return { ...known, begun: upgraded.map((each) => ({ ...each, isHealthy: false })) };
}

/** A machine that shuts down is unhealthy too. So removed machines count only until a healthy machine of their group has ended its update. */
export function removedIn(group: Group, kind: 'upgrade' | 'rollback'): readonly Machine[] {
  const { name, machines, removed, target } = group;
  const own = removed.filter(
    (each) => groupOf(each) === name && updateStartOf(each).isRollback === (kind === 'rollback'),
  );
  const hasWorked = (each: Machine): boolean =>
    each.isHealthy && each.isCrashing !== true && !isUpdating(each) && revisionOf(each) === target;
  // A rollback is urgent, so it goes on if only the machines of its first step are lost, and the next step leaves a healthy one.
  const mayGoOn = kind === 'rollback' && machines.filter(({ isHealthy }) => isHealthy).length > limitOf(group);
  const isOneStep = new Set(own.map((each) => updateStartOf(each).atMs)).size === 1;
  // The limit includes the lost machines only after one step. Otherwise it would grow with each further loss.
  const tolerated = mayGoOn ? limitOf(isOneStep ? { ...group, machines: [...machines, ...own] } : group) : 0;
  return own.length <= tolerated || machines.some(hasWorked) ? [] : own;
}

/** The removed machines, if they are a reason not to upgrade the last healthy machine of the group. */
export function removedBeforeLast(group: Group): readonly Machine[] {
  return group.machines.filter(({ isHealthy }) => isHealthy).length === 1 ? removedIn(group, 'upgrade') : [];
}
