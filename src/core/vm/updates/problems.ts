// Says why updates of a group have failed or wait.
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { type Group, isBroken, limitOf } from './group.ts';
import { isOverdue, isUpdating, type Machine, revisionOf, tagKeys, type UpdateState, updateOf } from './machine.ts';
import { removedBeforeLast, removedIn } from './removed.ts';
import { hasFailedRollback } from './retry.ts';

export interface UpdateProblem extends Problem {
  /** The group that cannot finish its update without help: namespace/name. */
  readonly stuckGroup?: string;
}

export function machineProblem(machine: Machine, group: Group): UpdateProblem | undefined {
  return updateProblem(machine, group) ?? crashProblem(machine, group) ?? istiodProblem(machine, group);
}

function updateProblem(machine: Machine, { name, nowMs, target }: Group): UpdateProblem | undefined {
  const state = updateOf(machine);
  const isOver = state === 'arrived' || (state === 'failed' && revisionOf(machine) !== target);
  if (state === 'none' || (isOver && machine.isHealthy)) return undefined;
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
  return { code: 'machine-stuck', severity: 'warning', path: name, stuckGroup: name, message, hint: hintFor(machine) };
}

function crashProblem(machine: Machine, { name, target }: Group): UpdateProblem | undefined {
  if (machine.isCrashing !== true) return undefined;
  // The message omits the number of crashes, because each new message is logged.
  const message = `the proxy of ${machine.id} has crashed repeatedly in the last hour, after its update to ${target}`;
  const hint = `read the proxy's log on the machine; ${backHint}`;
  return { code: 'machine-stuck', severity: 'warning', path: name, stuckGroup: name, message, hint };
}

/** Such a machine never counts as moved, and would lose its control plane when the old revision is removed. */
function istiodProblem(machine: Machine, { name, target }: Group): UpdateProblem | undefined {
  const { id, report, connected = target } = machine;
  if (connected === target || isUpdating(machine) || report?.serving !== target || !report.isIdle) return undefined;
  const message = `${id} runs the proxy of ${target}, but connected last to the istiod of ${connected}`;
  const hint = `check the discovery address in the artifact of ${target}, and where it leads; a corrected artifact needs a new revision name, with its own istiod`;
  return { code: 'machine-stuck', severity: 'warning', path: name, stuckGroup: name, message, hint };
}

function hintFor(machine: Machine): string {
  if (hasFailedRollback(machine)) {
    const unpin = machine.report?.pinned === undefined ? '' : ' and run `mxagent unpin`';
    return `remove the cause (for example, an istiod that is down)${unpin}; the mover repeats the rollback`;
  }
  const inspect = 'run `mxagent status` on the machine';
  if (updateOf(machine) !== 'failed') return inspect;
  return `${inspect}; to try again, set the tag ${tagKeys.revision} to the machine's current revision`;
}

/** One for each object. */
function lossesOf(machines: readonly Machine[]): readonly Problem[] {
  return [...new Map(machines.flatMap(({ lost = [] }) => lost).map((each) => [each.path, each])).values()];
}

function rollbackLosses(back: readonly Machine[]): readonly UpdateProblem[] {
  return lossesOf(back).map((each) => ({
    ...each,
    severity: 'warning',
    message: `${each.message}; the rollback does not wait`,
  }));
}

/** The whole group waits, because a machine without an entry may have more labels than its WorkloadGroup. */
export function lostProblems({ name }: Group, pending: readonly Machine[]): readonly UpdateProblem[] {
  return lossesOf(pending).map((each) => ({
    ...each,
    stuckGroup: name,
    message: `${each.message}; the updates of ${name} wait`,
  }));
}

export function stopped(group: Group, failed: readonly Machine[]): UpdateProblem {
  const { name, target } = group;
  const message = `no further update begins, because ${target} has failed on ${namesOf(failed)}`;
  const hint = `go back in rollouts.yml, or raise mover.machines.stopAfterFailures in fairway.yml${forgetHint(group, failed)}`;
  return { code: 'group-stopped', severity: 'error', path: name, stuckGroup: name, message, hint };
}

/** The rollback still begins, because a bad revision also makes istiod delete the entries. */
function withoutEntries({ name, target }: Group): Problem {
  const message = `no machine has a healthy WorkloadEntry in this cluster, so all go back to ${target} at once`;
  const hint = `check that the mover is connected to the cluster that their tag ${tagKeys.cluster} names`;
  return { code: 'machine-group', severity: 'warning', path: name, message, hint };
}

/** @param chosen the due machines whose updates begin now */
export function limitProblems(
  group: Group,
  due: readonly Machine[],
  chosen: readonly Machine[],
): readonly UpdateProblem[] {
  const { machines, name: path } = group;
  if (due.length === 0) return [];
  const common = { code: 'group-limit', severity: 'warning', path } as const;
  const removed = removedBeforeLast(group);
  if (removed.length > 0) return [{ ...common, stuckGroup: path, ...lastMachineText(group, removed) }];
  if (machines.length > 1 && limitOf(group) >= machines.length)
    return [{ ...common, message: 'maxUnavailable lets all machines change at once', hint: 'lower it in fairway.yml' }];
  // A machine can be unhealthy for a moment during its update.
  const unhealthy = machines.filter((each) => !each.isHealthy && updateOf(each) !== 'running');
  if (unhealthy.length < limitOf(group) || chosen.length === due.length) return [];
  const message = `updates wait, because machines without a healthy WorkloadEntry use up maxUnavailable: ${namesOf(unhealthy)}`;
  // `machineProblem` reports an unfinished update as stuck, after 30 minutes.
  const hint = unhealthy.some((each) => isBroken(each, group)) ? `${backHint}; otherwise ${repairHint}` : repairHint;
  return [{ ...common, ...(unhealthy.some(isUpdating) ? {} : { stuckGroup: path }), message, hint }];
}

function lastMachineText(group: Group, removed: readonly Machine[]) {
  const message = `the last healthy machine is not upgraded, because machines were removed after their update to ${group.target} began: ${namesOf(removed)}`;
  return { message, hint: `${backHint}; otherwise add a machine${forgetHint(group, removed)}` };
}

/** @param back the machines that have to go back */
export function rollbackProblems(group: Group, back: readonly Machine[]): readonly UpdateProblem[] {
  return [...rollbackLosses(back), ...rollbackHealthProblems(group, back)];
}

function rollbackHealthProblems(group: Group, back: readonly Machine[]): readonly UpdateProblem[] {
  if (back.length > 0 && !group.machines.some(({ isHealthy }) => isHealthy)) return [withoutEntries(group)];
  // A machine can be unhealthy for a moment during its update.
  const present = group.machines.filter((each) => isBroken(each, group) && updateOf(each) !== 'running');
  const broken = [...present, ...removedIn(group, 'rollback')];
  if (broken.length < limitOf(group) || !back.some(({ isHealthy }) => isHealthy)) return [];
  const message = `the rollback waits, because machines have become unhealthy during it: ${namesOf(broken)}`;
  const hint = `${repairHint}${forgetHint(group, broken)}`;
  return [{ code: 'group-limit', severity: 'warning', path: group.name, stuckGroup: group.name, message, hint }];
}

function forgetHint({ removed }: Group, machines: readonly Machine[]): string {
  return machines.some((each) => removed.includes(each)) ? '. A restart of the mover forgets removed machines' : '';
}

const backHint = 'if the revision is the cause, go back in rollouts.yml';
const repairHint = 'repair or stop these machines, or raise maxUnavailable in fairway.yml';
const namesOf = (machines: readonly Machine[]): string => listNames([...new Set(machines.map(({ id }) => id))]);
