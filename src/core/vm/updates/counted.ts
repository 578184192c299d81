// Counts the machines whose revision no WorkloadEntry shows.

import type { Machines } from '../../rollout/inventory/index.ts';
import { compareCodePoints } from '../../std/order.ts';
import type { TagChange, UpdateRules } from './decide.ts';
import {
  groupOf,
  hasCluster,
  isChanging,
  type Machine,
  namespaceOf,
  revisionOf,
  servedRevision,
  tagKeys,
  targetFor,
  updateOf,
} from './machine.ts';

type Rules = Pick<UpdateRules, 'targetOf'>;

/** The machines without a WorkloadEntry. */
export function unregisteredMachines(machines: readonly Machine[], rules: Rules): readonly Machines[] {
  const unregistered = machines.filter(({ isUnregistered }) => isUnregistered === true);
  return countMachines(unregistered, countedRevision, rules);
}

/**
 * The machines whose update can still fail, by the revision that they leave. Their entries may already show the new one.
 * After a revert, they also count by the revision that they still get.
 * Updates that are about to begin count too, because the next pass could come after the new proxy has connected.
 */
export function updatingMachines(
  machines: readonly Machine[],
  changes: readonly TagChange[],
  rules: Rules,
): readonly Machines[] {
  const beginning = new Set(changes.flatMap(({ kind, machine }) => (kind === 'begin' ? [machine.id] : [])));
  const updating = machines.filter((each) => isChanging(each) || beginning.has(each.id));
  const reverted = machines.filter((each) => isChanging(each) && revisionOf(each) !== targetFor(each, rules.targetOf));
  return [...countMachines(reverted, revisionOf, rules), ...countMachines(updating, countedRevision, rules)];
}

/** Those that have to move come first. Machines without a revision are left out. */
function countMachines(
  machines: readonly Machine[],
  countsAs: (machine: Machine) => string | undefined,
  { targetOf }: Rules,
): readonly Machines[] {
  const rows = new Map<string, Machines>();
  for (const machine of machines) {
    const [namespace, revision] = [namespaceOf(machine), countsAs(machine)];
    if (!hasCluster(machine) || namespace === undefined || revision === '') continue;
    const key = `${groupOf(machine)} ${revision}`;
    const workload = groupOf(machine).replace(namespace, 'WorkloadGroup');
    rows.set(key, { namespace, workload, revision, count: (rows.get(key)?.count ?? 0) + 1 });
  }
  const rank = ({ namespace, revision }: Machines): number => Number(targetOf(namespace) === revision);
  const sorted = [...rows].sort(([a], [b]) => compareCodePoints(a, b)).map(([, row]) => row);
  return sorted.sort((a, b) => rank(a) - rank(b));
}

/** If mxagent does not answer during an update, the previous revision counts. Undefined: unknown, because a rollback does not record it. */
function countedRevision(machine: Machine): string | undefined {
  return updateOf(machine) === 'silent' ? machine.tags[tagKeys.previous] || undefined : servedRevision(machine);
}
