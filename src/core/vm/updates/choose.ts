// Chooses the machines of one workload group whose updates begin now.
import {
  chooseFirstRevisions,
  isAsLaunched,
  isNew,
  isStarting,
  isTargetProven,
  mayBeLaunching,
} from './first-revision.ts';
import { type Group, isBroken, limitOf } from './group.ts';
import {
  isChanging,
  isOverdue,
  isUpdating,
  type Machine,
  revisionOf,
  rollbackTest,
  servedRevision,
  updateOf,
  updateStartOf,
} from './machine.ts';
import {
  limitProblems,
  lostProblems,
  machineProblem,
  rollbackProblems,
  stopped,
  type UpdateProblem,
} from './problems.ts';
import { removedIn } from './removed.ts';
import { awaitsRetryTag, hasFailedRollback } from './retry.ts';

export interface Choice {
  readonly chosen: readonly (readonly [Machine, revision: string])[];
  readonly problems: readonly UpdateProblem[];
}

export function chooseMachines(group: Group): Choice {
  const { machines, target, isPaused } = group;
  const pending = machines.filter((each) => needsUpdate(each, target));
  const returning = pending.filter(rollbackTest(target, group));
  const failed = failedMachines(group, returning.length === 0 && (pending.length > 0 || isUpgrading(group)));
  const isStopped = hasTooManyFailures(group, failed);
  const lost = returning.length > 0 ? [] : lostProblems(group, pending);
  const back = isPaused ? [] : returning;
  const isWaiting = isPaused || isStopped || back.length > 0 || lost.length > 0;
  const due = isWaiting ? [] : pending.filter(upgradeTest(group));
  const upgrades = chooseUpgrades(due, group);
  return {
    chosen: [
      ...chooseFirstRevisions(group, isStopped || lost.length > 0),
      ...[...chooseRollbacks(back, group), ...upgrades].map((each) => [each, target] as const),
    ],
    problems: [
      ...(isStopped ? [stopped(group, failed)] : []),
      ...machines.flatMap((each) => machineProblem(each, group) ?? []),
      ...lost,
      ...limitProblems(group, isWaiting || removedIn(group, 'upgrade').length === 0 ? due : pending, upgrades),
      ...rollbackProblems(group, back),
    ],
  };
}

/** Whether a machine has the target's tag from an upgrade, but still serves another revision. */
function isUpgrading({ machines, target }: Group): boolean {
  const tagged = machines.filter((each) => revisionOf(each) === target && !updateStartOf(each).isRollback);
  return tagged.some(({ report }) => (report?.serving ?? target) !== target);
}

/** Crashes count only in an upgrade. In a rollback, a machine that has never left the old revision looks like one that was upgraded to it. */
function failedMachines(group: Group, countsCrashes: boolean): readonly Machine[] {
  const hasFailed = (each: Machine): boolean => hasFailedUpgrade(each) || (each.isCrashing === true && countsCrashes);
  const present = group.machines.filter((each) => revisionOf(each) === group.target && hasFailed(each));
  return [...present, ...removedIn(group, 'upgrade')];
}

/** Machines that do not answer count too, because a failed machine cannot report its failure while it reboots. */
function hasTooManyFailures({ machines, target, limits }: Group, failed: readonly Machine[]): boolean {
  const silent = machines.filter((each) => revisionOf(each) === target && updateOf(each) === 'silent');
  return failed.length > 0 && failed.length + silent.length >= limits.stopAfterFailures;
}

function needsUpdate(machine: Machine, target: string): boolean {
  return revisionOf(machine) !== target && !isNew(machine) && !awaitsRetryTag(machine, target);
}

function upgradeTest(group: Group): (machine: Machine) => boolean {
  const { isDue, isInstalled, nowMs } = group;
  const awaitsProof = !isTargetProven(group);
  // If the successor of a removed machine were upgraded before it is healthy, its failure would not count.
  const isLaunching = removedIn(group, 'upgrade').length > 0 ? isAsLaunched : mayBeLaunching;
  return (machine) => {
    // A launch template can have the tag of a revision that was removed since. Such a machine does not wait for its turn.
    if (!machine.isHealthy && !isInstalled(revisionOf(machine) || servedRevision(machine))) return true;
    // The target may repair a machine that an earlier update has left unhealthy.
    const needsRepair = group.mayBegin && !awaitsProof && !machine.isHealthy && isUpdating(machine);
    return (needsRepair || isDue(machine)) && !isStarting(machine, nowMs) && !(awaitsProof && isLaunching(machine));
  };
}

/** The limit of a rollback counts running updates, and machines that the rollback has made unhealthy. Updates that hang or cannot download do not count. */
function chooseRollbacks(candidates: readonly Machine[], group: Group): readonly Machine[] {
  if (candidates.length === 0) return [];
  // These change together when the download works again, so their number is limited too.
  const offline = group.machines
    .filter((each) => each.isHealthy && each.report?.downloadError !== undefined)
    .slice(0, limitOf(group));
  const counted = group.machines.filter((each) => {
    if (isBroken(each, group)) return true;
    if (offline.includes(each)) return false;
    return (each.isHealthy ? isChanging(each) : updateOf(each) === 'running') && !isOverdue(each, group.nowMs);
  });
  // A machine whose update was never confirmed still serves.
  const serves = (each: Machine): boolean =>
    isAvailable(each) || (each.isHealthy && updateOf(each) === 'silent' && isOverdue(each, group.nowMs));
  return [
    ...candidates.filter((each) => !serves(each)),
    ...withinLimit(candidates.filter(serves), [...counted, ...removedIn(group, 'rollback')], group),
  ];
}

/** Unhealthy machines are unavailable already. Their updates are limited too, because a machine without a WorkloadEntry may still serve. */
function chooseUpgrades(candidates: readonly Machine[], group: Group): readonly Machine[] {
  if (candidates.length === 0) return [];
  const unavailable = group.machines.filter(isUnavailable);
  const unhealthy = candidates.filter((each) => !each.isHealthy && !isUpdating(each));
  const unfinished = candidates.filter((each) => isUnavailable(each) && isUpdating(each));
  const available = withinLimit(candidates.filter(isAvailable), unavailable, group);
  // If an upgraded machine was removed, the revision may be the cause. So one healthy machine keeps its proxy.
  const kept = removedIn(group, 'upgrade').length > 0 ? 1 : 0;
  return [
    ...chooseUnfinished(unfinished, group),
    ...withinLimit(unhealthy, unavailable.filter(isUpdating), group),
    ...available.slice(0, Math.max(0, group.machines.length - unavailable.length - kept)),
  ];
}

/**
 * Machines whose last update has not ended may still serve, for example if the mover cannot reach mxagent. So their number is limited.
 * The unhealthy ones follow at once when the target works on a machine, because it may repair them.
 */
function chooseUnfinished(candidates: readonly Machine[], group: Group): readonly Machine[] {
  if (candidates.length === 0) return [];
  const isReachable = group.machines.some(({ report }) => report !== undefined);
  // A machine that was down before its update and still does not answer must not block the others.
  const isDead = (each: Machine): boolean =>
    isReachable &&
    !updateStartOf(each).wasHealthy &&
    !each.isHealthy &&
    updateOf(each) === 'silent' &&
    isOverdue(each, group.nowMs);
  const begun = group.machines.filter(
    (each) => revisionOf(each) === group.target && isUpdating(each) && isUnavailable(each) && !isDead(each),
  );
  const isProven = isTargetProven(group);
  const { now = [], limited = [] } = Object.groupBy(candidates, (each) =>
    isProven && !each.isHealthy ? 'now' : 'limited',
  );
  return [...now, ...withinLimit(limited, begun, group)];
}

const hasFailedUpgrade = (machine: Machine): boolean => updateOf(machine) === 'failed' && !hasFailedRollback(machine);
const isAvailable = (machine: Machine): boolean => !isUnavailable(machine);
const isUnavailable = (machine: Machine): boolean => !machine.isHealthy || isChanging(machine);

/** As many candidates as the limit allows. Zones with fewer unavailable machines come first. */
function withinLimit(
  candidates: readonly Machine[],
  unavailable: readonly Machine[],
  group: Group,
): readonly Machine[] {
  const counts = new Map<string, number>();
  const count = ({ zone }: Machine): number => {
    const before = counts.get(zone) ?? 0;
    counts.set(zone, before + 1);
    return before;
  };
  for (const machine of unavailable) count(machine);
  return candidates
    .map((machine) => ({
      machine,
      rank: machine.rejection === undefined ? count(machine) : group.machines.length + machine.rejection,
    }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, Math.max(0, limitOf(group) - unavailable.length))
    .map(({ machine }) => machine);
}
