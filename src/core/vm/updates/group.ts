// Chooses the machines of one workload group whose updates begin now.
import { type FleetMover, unavailableLimit } from '../../rollout/fleet/index.ts';
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { chooseFirstRevisions, isNew, isStarting } from './first-revision.ts';
import {
  isOverdue,
  isUpdating,
  type Machine,
  revisionOf,
  rollbackTest,
  tagKeys,
  type UpdateState,
  updateOf,
  updateStartOf,
  type Versions,
} from './machine.ts';
import { awaitsRetryTag, hasFailedRollback } from './retry.ts';

export interface Group {
  /** namespace/name */
  readonly name: string;
  /** In the order of their updates. */
  readonly machines: readonly Machine[];
  readonly target: string;
  readonly fleet: Versions;
  readonly limits: FleetMover['machines'];
  /** Whether the time for the machine's upgrade has come. */
  readonly isDue: (machine: Machine) => boolean;
  readonly isInstalled: (revision: string) => boolean;
  readonly isPaused: boolean;
  readonly nowMs: number;
}

export interface Choice {
  readonly chosen: readonly (readonly [Machine, revision: string])[];
  readonly problems: readonly Problem[];
}

export function chooseMachines(group: Group): Choice {
  const { machines, target, isPaused } = group;
  const failed = machines.filter((each) => revisionOf(each) === target && hasFailedUpgrade(each));
  const isStopped = hasTooManyFailures(group, failed);
  const pending = machines.filter((each) => needsUpdate(each, target));
  const returning = pending.filter(rollbackTest(target, group.fleet));
  // The labels of a machine without an entry are not known, so the whole group waits.
  const lost = returning.length > 0 ? [] : lostProblems(group, pending);
  const back = isPaused ? [] : returning;
  const isWaiting = isPaused || isStopped || back.length > 0 || lost.length > 0;
  const due = isWaiting ? [] : pending.filter((each) => mayUpgrade(each, group));
  return {
    chosen: [
      ...chooseFirstRevisions(group, isStopped || lost.length > 0),
      ...[...chooseRollbacks(back, group), ...chooseUpgrades(due, group)].map((each) => [each, target] as const),
    ],
    problems: [
      ...(isStopped ? [stopped(group, failed)] : []),
      ...machines.flatMap((each) => machineProblem(each, group) ?? []),
      ...lost,
      ...limitProblems(group, due),
      ...(back.length > 0 && !machines.some(({ isHealthy }) => isHealthy) ? [withoutEntries(group)] : []),
    ],
  };
}

/** Machines that do not answer count too, because a failed machine cannot report its failure while it reboots. */
function hasTooManyFailures({ machines, target, limits }: Group, failed: readonly Machine[]): boolean {
  const silent = machines.filter((each) => revisionOf(each) === target && updateOf(each) === 'silent');
  return failed.length > 0 && failed.length + silent.length >= limits.stopAfterFailures;
}

function needsUpdate(machine: Machine, target: string): boolean {
  return revisionOf(machine) !== target && !isNew(machine) && !awaitsRetryTag(machine, target);
}

/** A launch template can have the tag of a revision that was removed since. Such a machine does not wait for its turn. */
function mayUpgrade(machine: Machine, { isDue, isInstalled, nowMs }: Group): boolean {
  if (!machine.isHealthy && !isInstalled(revisionOf(machine))) return true;
  return isDue(machine) && !isStarting(machine, nowMs);
}

/** The limit of a rollback counts running updates, and machines that the rollback has made unhealthy. Updates that hang or cannot download do not count. */
function chooseRollbacks(candidates: readonly Machine[], group: Group): readonly Machine[] {
  if (candidates.length === 0) return [];
  // These change together when the download works again, so their number is limited too.
  const offline = group.machines
    .filter((each) => each.isHealthy && each.report?.downloadError !== undefined)
    .slice(0, limitOf(group));
  const counted = group.machines.filter((each) => {
    if (!each.isHealthy && revisionOf(each) === group.target && updateStartOf(each).wasHealthy) return true;
    if (offline.includes(each)) return false;
    return (each.isHealthy ? isChanging(each) : updateOf(each) === 'running') && !isOverdue(each, group.nowMs);
  });
  return [...candidates.filter(isUnavailable), ...withinLimit(candidates.filter(isAvailable), counted, group)];
}

/** Unhealthy machines are unavailable already. Their updates are limited too, because a machine without a WorkloadEntry may still serve. */
function chooseUpgrades(candidates: readonly Machine[], group: Group): readonly Machine[] {
  if (candidates.length === 0) return [];
  const unavailable = group.machines.filter(isUnavailable);
  const unhealthy = candidates.filter((each) => !each.isHealthy && !isUpdating(each));
  return [
    ...candidates.filter((each) => isUnavailable(each) && isUpdating(each)),
    ...withinLimit(unhealthy, unavailable.filter(isUpdating), group),
    ...withinLimit(candidates.filter(isAvailable), unavailable, group),
  ];
}

const hasFailedUpgrade = (machine: Machine): boolean => updateOf(machine) === 'failed' && !hasFailedRollback(machine);
const isAvailable = (machine: Machine): boolean => !isUnavailable(machine);
const isChanging = (machine: Machine): boolean => ['running', 'silent'].includes(updateOf(machine));
const isUnavailable = (machine: Machine): boolean => !machine.isHealthy || isChanging(machine);

const limitOf = ({ limits, machines }: Group): number => unavailableLimit(limits, machines.length);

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
    .map((machine) => ({ machine, rank: machine.wasRejected === true ? group.machines.length : count(machine) }))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, Math.max(0, limitOf(group) - unavailable.length))
    .map(({ machine }) => machine);
}

function machineProblem(machine: Machine, { name, nowMs }: Group): Problem | undefined {
  const state = updateOf(machine);
  if (state === 'none' || (state === 'arrived' && machine.isHealthy)) return undefined;
  const downloadError = machine.report?.downloadError;
  if (state !== 'failed' && state !== 'pinned' && downloadError === undefined && !isOverdue(machine, nowMs))
    return undefined;
  const reasons: Readonly<Record<Exclude<UpdateState, 'none'>, string>> = {
    failed: `has failed: ${machine.report?.failed?.because}`,
    pinned: `waits for \`mxagent unpin\``,
    silent: 'is not confirmed after 30 minutes, because mxagent does not answer',
    running:
      downloadError === undefined
        ? 'has not ended after 30 minutes'
        : `waits, because the download fails: ${downloadError}`,
    arrived: 'has ended, but the machine is not healthy',
  };
  const message = `the update of ${machine.id} to ${revisionOf(machine)} ${reasons[state]}`;
  return { code: 'machine-stuck', severity: 'warning', path: name, message, hint: hintFor(machine) };
}

function hintFor(machine: Machine): string {
  if (!hasFailedRollback(machine)) return 'run `mxagent status` on the machine';
  const unpin = machine.report?.pinned === undefined ? '' : ' and run `mxagent unpin`';
  return `remove the cause${unpin}; the mover repeats the rollback`;
}

/** One for each object. */
function lostProblems({ name }: Group, pending: readonly Machine[]): readonly Problem[] {
  const byObject = new Map(pending.flatMap(({ lost = [] }) => lost).map((each) => [each.path, each]));
  return Array.from(byObject.values(), (each) => ({
    ...each,
    message: `${each.message}; the updates of ${name} wait`,
  }));
}

function stopped({ name, target }: Group, failed: readonly Machine[]): Problem {
  const message = `no further update begins, because ${target} has failed on ${namesOf(failed)}`;
  const hint = 'go back in rollouts.yml, or raise mover.machines.stopAfterFailures in fairway.yml';
  return { code: 'group-stopped', severity: 'error', path: name, message, hint };
}

/** The rollback still begins, because a bad revision also makes istiod delete the entries. */
function withoutEntries({ name, target }: Group): Problem {
  const message = `no machine has a healthy WorkloadEntry in this cluster, so all go back to ${target} at once`;
  const hint = `check that the mover is connected to the cluster that their tag ${tagKeys.cluster} names`;
  return { code: 'machine-group', severity: 'warning', path: name, message, hint };
}

function limitProblems(group: Group, due: readonly Machine[]): readonly Problem[] {
  const { machines, name: path } = group;
  if (due.length === 0) return [];
  const common = { code: 'group-limit', severity: 'warning', path } as const;
  if (machines.length > 1 && limitOf(group) >= machines.length)
    return [{ ...common, message: 'maxUnavailable lets all machines change at once', hint: 'lower it in fairway.yml' }];
  const unhealthy = machines.filter(({ isHealthy }) => !isHealthy);
  if (unhealthy.length < limitOf(group)) return [];
  const message = `updates wait, because machines without a healthy WorkloadEntry use up maxUnavailable: ${namesOf(unhealthy)}`;
  return [{ ...common, message, hint: 'repair or stop these machines, or raise maxUnavailable in fairway.yml' }];
}

const namesOf = (machines: readonly Machine[]): string => listNames(machines.map(({ id }) => id));
