// Counts the machines that have no WorkloadEntry. Nothing else in the cluster shows them.

import type { Machines } from '../../rollout/inventory/index.ts';
import { compareCodePoints } from '../../std/order.ts';
import type { UpdateRules } from './decide.ts';
import { groupOf, hasCluster, type Machine, namespaceOf, servedRevision, tagKeys, updateOf } from './machine.ts';

/** Those that have to move come first. Machines without a revision are left out. */
export function unregisteredMachines(
  machines: readonly Machine[],
  { targetOf }: Pick<UpdateRules, 'targetOf'>,
): readonly Machines[] {
  const rows = new Map<string, Machines>();
  for (const machine of machines) {
    const [namespace, revision] = [namespaceOf(machine), countedRevision(machine)];
    if (machine.isUnregistered !== true || !hasCluster(machine) || namespace === undefined || revision === '') continue;
    const key = `${groupOf(machine)} ${revision}`;
    const workload = groupOf(machine).replace(namespace, 'WorkloadGroup');
    rows.set(key, { namespace, workload, revision, count: (rows.get(key)?.count ?? 0) + 1 });
  }
  const rank = ({ namespace, revision }: Machines): number => Number(targetOf(namespace) === revision);
  const sorted = [...rows].sort(([a], [b]) => compareCodePoints(a, b)).map(([, row]) => row);
  return sorted.sort((a, b) => rank(a) - rank(b));
}

/** If mxagent does not answer during an update, the previous revision counts. Undefined: unknown. */
function countedRevision(machine: Machine): string | undefined {
  return updateOf(machine) === 'silent' ? machine.tags[tagKeys.previous] || undefined : servedRevision(machine);
}
