// Merges the inventories of several files or clusters.
import { compareCodePoints } from '../../std/order.ts';
import { workloadKey } from '../../workload/manifests/index.ts';
import type { Inventory, InventoryWorkload } from './inventory.ts';
import type { Machines } from './machines.ts';

/** Shared, because most namespaces of a long list have no labels. */
const noLabels: ReadonlyMap<string, string> = new Map();

/** Merges inventories. The labels of a namespace that several inventories contain are merged, and a workload counts once. */
export function joinInventories(parts: readonly Inventory[]): Inventory {
  const labels = new Map<string, ReadonlyMap<string, string>>();
  const workloads = new Map<string, InventoryWorkload>();
  for (const part of parts) {
    for (const workload of part.workloads) {
      const known = workloads.get(workloadKey(workload));
      workloads.set(workloadKey(workload), known === undefined ? workload : combineWorkloads(known, workload));
      if (!labels.has(workload.namespace)) labels.set(workload.namespace, noLabels);
    }
    for (const { name, labels: more } of part.namespaces) {
      const known = labels.get(name) ?? noLabels;
      labels.set(name, known.size === 0 ? more : new Map([...known, ...more]));
    }
  }
  const machines = joinMachines(parts);
  for (const { namespace } of machines) if (!labels.has(namespace)) labels.set(namespace, noLabels);
  const namespaces = Array.from(labels, ([name, own]) => ({ name, labels: own }));
  return {
    namespaces: namespaces.sort((a, b) => compareCodePoints(a.name, b.name)),
    workloads: [...workloads.values()],
    ...(machines.length === 0 ? {} : { machines }),
  };
}

/** Two descriptions of one workload, such as a base and its patch. The second wins, but cannot hide an obstacle or a longer time. */
export function combineWorkloads(first: InventoryWorkload, second: InventoryWorkload): InventoryWorkload {
  const graceSeconds = Math.max(first.graceSeconds ?? -1, second.graceSeconds ?? -1);
  return {
    ...first,
    ...second,
    pods: Math.max(first.pods, second.pods),
    outsideMesh: first.outsideMesh && second.outsideMesh,
    ...(graceSeconds < 0 ? {} : { graceSeconds }),
  };
}

function joinMachines(parts: readonly Inventory[]): readonly Machines[] {
  const keyOf = ({ namespace, workload }: Machines): string => `${namespace}/${workload}`;
  return [...new Map(parts.flatMap(({ machines = [] }) => [...Map.groupBy(machines, keyOf)])).values()].flat();
}
