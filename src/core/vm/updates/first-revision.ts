// Chooses the revision of machines that have no proxy. Such a machine cannot keep an old proxy if a revision fails, so it does not try one first.
import { compareCodePoints } from '../../std/order.ts';
import type { Group } from './group.ts';
import {
  isOverdue,
  isUpdating,
  type Machine,
  revisionOf,
  rollbackTest,
  servedRevision,
  tagKeys,
  updateOf,
} from './machine.ts';

/** New machines, and those whose first proxy has failed. */
export function chooseFirstRevisions(group: Group, isStopped: boolean): readonly (readonly [Machine, string])[] {
  const { machines, target, nowMs } = group;
  const waiting = machines.filter(
    (each) => isNew(each) || hasFailedFirst(each, nowMs) || hasFailedAtLaunch(each, target),
  );
  if (waiting.length === 0) return [];
  const working = workingRevision(group) ?? target;
  const hasWorked = isTargetProven(group);
  // The old revision may fail on new machines. So a machine whose first proxy fails tries both in turn.
  const mayTry = (each: Machine): boolean => (isNew(each) ? hasWorked : revisionOf(each) !== target && !group.isPaused);
  return waiting
    .map((each) => [each, mayTry(each) && !isStopped ? target : working] as const)
    .filter(([machine, revision]) => revisionOf(machine) !== revision);
}

/** Whether a healthy machine of the group runs the target. */
export function isTargetProven({ machines, target }: Group): boolean {
  return machines.some((each) => each.isHealthy && updateOf(each) !== 'silent' && servedRevision(each) === target);
}

/** Whether it is unhealthy and the mover has never updated it. Its tag is then usually from a launch template. */
export const isAsLaunched = ({ isHealthy, tags }: Machine): boolean =>
  !isHealthy && tags[tagKeys.updating] === undefined;

/** Whether its first proxy may be starting, without a failure so far. */
export function mayBeLaunching(machine: Machine): boolean {
  const { serving, failed, downloadError } = machine.report ?? {};
  return isAsLaunched(machine) && (serving ?? failed ?? downloadError) === undefined;
}

/** A machine can lose its tags and keep its proxy. */
export const isNew = (machine: Machine): boolean =>
  revisionOf(machine) === '' && !machine.isHealthy && machine.report?.serving === undefined;

/** Whether it has a revision, but no proxy yet. Its upgrade waits until it has one. */
export function isStarting(machine: Machine, nowMs: number): boolean {
  if (machine.isHealthy || !isUpdating(machine)) return false;
  const hadNone = (machine.tags[tagKeys.previous] ?? '') === '';
  if (machine.report === undefined) return hadNone && !isOverdue(machine, nowMs);
  // A machine that did not answer at its upgrade has a previous revision in its tags, but may never have run it.
  const { serving, downloadError } = machine.report;
  return serving === undefined && (hadNone || downloadError !== undefined || updateOf(machine) === 'failed');
}

function hasFailedFirst(machine: Machine, nowMs: number): boolean {
  return isStarting(machine, nowMs) && (updateOf(machine) === 'failed' || isOverdue(machine, nowMs));
}

function hasFailedAtLaunch(machine: Machine, target: string): boolean {
  if (!isAsLaunched(machine) || revisionOf(machine) !== target) return false;
  return updateOf(machine) === 'failed' && machine.report?.serving === undefined;
}

/** The revision that most healthy machines run before their upgrade. It is not one that a rollback leaves, unless that cannot begin. */
function workingRevision(group: Group): string | undefined {
  const { machines, target, isInstalled } = group;
  const goesBack = isInstalled(target) ? rollbackTest(target, group) : () => false;
  const revisions = machines.filter((each) => each.isHealthy && !goesBack(each)).map(servedRevision);
  const counted = [...Map.groupBy(revisions, (each) => each)].filter(
    ([each]) => ![target, ''].includes(each) && (isInstalled(each) || !isInstalled(target)),
  );
  return counted.sort(([a, ofA], [b, ofB]) => ofB.length - ofA.length || compareCodePoints(a, b))[0]?.[0];
}
