// One pass of mxrc: compares the tags of all machines with rollouts.yml, and returns the tags to change.
import { type FleetMover, mayBeginUpdates, spreadShare } from '../../rollout/fleet/index.ts';
import { type SlotOf, slotCount } from '../../rollout/spec/index.ts';
import { clockSkewMs } from '../../std/duration.ts';
import type { Problem } from '../../std/errors.ts';
import { listNames } from '../../std/list-names.ts';
import { compareCodePoints } from '../../std/order.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import { chooseMachines } from './choose.ts';
import { inheritedTags } from './inherit.ts';
import {
  type CloudMachine,
  type Direction,
  groupOf,
  hasCluster,
  type Machine,
  namespaceOf,
  revisionOf,
  type Tags,
  tagKeys,
  updateOf,
  updateTags,
} from './machine.ts';
import type { UpdateProblem } from './problems.ts';
import { awaitsRetryTag, retryTags } from './retry.ts';

export interface UpdateRules {
  /** Undefined: the machines of the namespace keep their revision. */
  readonly targetOf: (namespace: string) => string | undefined;
  /** Returns the slot for the ID of a machine. */
  readonly slotOf: SlotOf;
  readonly mover: FleetMover;
  readonly fleet?: Direction['fleet'];
  /** Whether the namespace has its revision from a hold. */
  readonly isHeld?: (namespace: string) => boolean;
  /** The start of a roll-out as the last pass saw it. All machines with that time in their tags may have been replaced since. */
  readonly lastStartMs?: (namespace: string, target: string) => number | undefined;
  /** Machines that the change to their namespace's revision has broken, and that no longer exist. */
  readonly removed?: readonly Machine[];
  /** Whether the Mesh is paused. Then only new machines get a revision. */
  readonly isPaused?: boolean;
  /** Whether the cluster has the control plane of a revision. If not, its namespaces wait as in a pause. */
  readonly isInstalled?: (revision: string) => boolean;
}

export interface TagChange {
  /** `schedule` only records when a roll-out began. `retry` prepares another attempt of a rollback. */
  readonly kind: 'begin' | 'finish' | 'schedule' | 'retry';
  readonly machine: Machine;
  readonly tags: Tags;
}

export interface Decision {
  /** At most one for each machine. */
  readonly changes: readonly TagChange[];
  readonly problems: readonly UpdateProblem[];
}

interface Pass extends UpdateRules {
  readonly nowMs: number;
  readonly mayBegin: boolean;
}

export function decideUpdates(machines: readonly Machine[], rules: UpdateRules, nowMs: number): Decision {
  const pass = { ...rules, nowMs, mayBegin: mayBeginUpdates(rules.mover, nowMs) };
  const sorted = sortMachines(machines.filter(hasCluster), rules);
  const decisions = Array.from(Map.groupBy(sorted, namespaceOf), ([namespace, some]): Decision => {
    if (namespace === undefined) return { changes: [], problems: some.map(invalidGroup) };
    const target = rules.targetOf(namespace);
    return target === undefined
      ? { changes: [], problems: [withoutTarget(namespace)] }
      : decideNamespace(some, target, pass, rules.lastStartMs?.(namespace, target));
  });
  return {
    changes: decisions.flatMap(({ changes }) => changes),
    problems: [...withoutCluster(machines), ...decisions.flatMap(({ problems }) => problems)],
  };
}

export function sortMachines<T extends CloudMachine>(machines: readonly T[], { slotOf }: UpdateRules): readonly T[] {
  return machines.toSorted((a, b) => slotOf(a.id) - slotOf(b.id) || compareCodePoints(a.id, b.id));
}

/** `machines` are whole groups of one namespace, in the order of `sortMachines`. */
export function decideNamespace(machines: readonly Machine[], target: string, pass: Pass, lastMs?: number): Decision {
  const { nowMs, mover, mayBegin, removed = [], isInstalled = () => true } = pass;
  const direction = { fleet: pass.fleet, isHeld: pass.isHeld?.(namespaceOfAll(machines)) === true };
  const isPaused = pass.isPaused === true || !isInstalled(target);
  const [limits, recordedMs] = [mover.machines, rolloutStartMs(machines, target, nowMs)];
  const startMs = recordedMs ?? lastMs ?? nowMs;
  const isDue = (machine: Machine): boolean => mayBegin && nowMs >= startMs + delayMsOf(machine, pass);
  const shared = { ...direction, removed, target, limits, mayBegin, isDue, isInstalled, isPaused, nowMs };
  const groups = Array.from(Map.groupBy(machines, groupOf), ([name, some]) => ({ ...shared, name, machines: some }));
  const choices = groups.map(chooseMachines);
  const chosen = new Map(choices.flatMap((choice) => choice.chosen));
  const first = recordedMs === undefined && !isPaused ? firstPending(machines, target) : undefined;
  // Each updated machine gets a copy, so that the time remains when machines are replaced.
  const rollout = rolloutTag(target, startMs);
  const changes = machines.flatMap((machine): TagChange | [] => {
    const to = chosen.get(machine);
    if (to !== undefined)
      return { kind: 'begin', machine, tags: { ...rollout, ...updateTags(machine, to, nowMs, direction) } };
    if (machine === first) return { kind: 'schedule', machine, tags: rollout };
    const retried = isPaused ? undefined : retry(machine, target, startMs, nowMs);
    return retried ?? cleanUp(machine, target, machines) ?? [];
  });
  const problems = choices.flatMap((choice) => choice.problems);
  return { changes, problems: isInstalled(target) ? problems : [notInstalled(machines, target), ...problems] };
}

function firstPending(machines: readonly Machine[], target: string): Machine | undefined {
  const pending = machines.filter((each) => revisionOf(each) !== target);
  return pending.sort((a, b) => (a.rejection ?? 0) - (b.rejection ?? 0))[0];
}

/** The time from the start of a roll-out until the machine's upgrade is due. */
export function delayMsOf({ id }: Machine, { slotOf, mover }: UpdateRules): number {
  return (slotOf(id) / slotCount) * mover.machines.spreadMs * spreadShare;
}

export function rolloutTag(target: string, startMs: number): Tags {
  return { [tagKeys.rollout]: `${target}@${new Date(startMs).toISOString()}` };
}

/**
 * The latest recorded time, because a machine that was stopped may have that of an earlier attempt. Undefined if that time is of another
 * revision: the target's is then from an earlier roll-out. A time before 1970 or far in the future is wrong.
 */
export function rolloutStartMs(machines: readonly CloudMachine[], target: string, nowMs: number): number | undefined {
  const texts = new Set(machines.map(({ tags }) => tags[tagKeys.rollout] ?? ''));
  const starts = [...texts].flatMap((text) => {
    const [revision, time] = text.split('@');
    const ms = parseTimestamp(time);
    return ms === undefined || ms < 0 || ms > nowMs + clockSkewMs ? [] : { revision, ms };
  });
  const latestMs = Math.max(...starts.map(({ ms }) => ms));
  return starts.some(({ revision, ms }) => revision === target && ms === latestMs) ? latestMs : undefined;
}

function retry(machine: Machine, target: string, startMs: number, nowMs: number): TagChange | undefined {
  const tags = revisionOf(machine) === target ? retryTags(machine, startMs, nowMs) : undefined;
  return tags && { kind: 'retry', machine, tags };
}

/** Ends an update, or removes the time of a roll-out that was taken back, so that the next attempt is spread again. */
function cleanUp(machine: Machine, target: string, all: readonly Machine[]): TagChange | undefined {
  if (updateOf(machine) === 'arrived' && machine.isHealthy && !awaitsRetryTag(machine, target))
    return { kind: 'finish', machine, tags: { ...inheritedTags(machine, all), [tagKeys.updating]: '' } };
  const text = machine.tags[tagKeys.rollout] ?? '';
  if (text === '' || text.startsWith(`${target}@`) || text.startsWith(`${revisionOf(machine)}@`)) return undefined;
  return { kind: 'schedule', machine, tags: { [tagKeys.rollout]: '' } };
}

function withoutCluster(machines: readonly Machine[]): readonly Problem[] {
  const ids = machines.filter((each) => !hasCluster(each)).map(({ id }) => id);
  if (ids.length === 0) return [];
  const message = `machines without the tag ${tagKeys.cluster} are not updated: ${listNames(ids.sort(compareCodePoints))}`;
  const hint = 'set it to the name of their cluster, as in --cluster of its mover';
  return [{ code: 'machine-group', severity: 'warning', message, hint }];
}

function invalidGroup(machine: Machine): Problem {
  const message = `the tag ${tagKeys.group} is ${JSON.stringify(groupOf(machine))}, so the machine is not updated`;
  return {
    code: 'machine-group',
    severity: 'warning',
    path: machine.id,
    message,
    hint: 'write NAMESPACE/WORKLOAD_GROUP',
  };
}

const namespaceOfAll = ([first]: readonly Machine[]): string => (first && namespaceOf(first)) ?? '';

function notInstalled(machines: readonly Machine[], target: string): Problem {
  const message = `its machines are not updated, because no injector of the cluster serves ${target}`;
  const path = namespaceOfAll(machines);
  return { code: 'machine-group', severity: 'warning', path, message, hint: 'install the revision in this cluster' };
}

function withoutTarget(path: string): Problem {
  const message = 'its machines are not updated, because the namespace is excluded or has no usable revision';
  return { code: 'machine-group', severity: 'warning', path, message, hint: `run \`fairway explain ${path}\`` };
}
