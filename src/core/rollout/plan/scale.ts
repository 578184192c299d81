// Counts workloads, pods and owners of a set of namespaces. Workloads outside the mesh do not count.
import { dayMs } from '../../std/duration.ts';
import {
  countMachines,
  type Inventory,
  type InventoryWorkload,
  type Machines,
  machineGroups,
} from '../inventory/index.ts';

export interface Scale {
  readonly namespaces: number;
  readonly workloads: number;
  readonly pods: number;
  /** Virtual machines. Absent: none. */
  readonly machines?: number;
  /** Sorted. */
  readonly owners: readonly string[];
}

/** The workloads in the mesh, by namespace. */
export function meshedWorkloads({ workloads }: Inventory): ReadonlyMap<string, readonly InventoryWorkload[]> {
  return Map.groupBy(
    workloads.filter(({ outsideMesh }) => !outsideMesh),
    ({ namespace }) => namespace,
  );
}

export function podsOf(workloads: readonly InventoryWorkload[]): number {
  return workloads.reduce((sum, { pods }) => sum + pods, 0);
}

export function scaleOf(inventory: Inventory, namespaces: ReadonlySet<string>): Scale {
  const touched = meshedIn(inventory, namespaces);
  const owners = new Set(touched.flatMap(({ owner }) => owner ?? []));
  const machines = inventory.machines?.filter(({ namespace }) => namespaces.has(namespace));
  return { namespaces: namespaces.size, ...sizeOf(touched, machines), owners: [...owners].sort() };
}

/** A group of virtual machines is one workload. */
export function sizeOf(
  workloads: readonly InventoryWorkload[],
  machines: readonly Machines[] = [],
): Pick<Scale, 'workloads' | 'pods' | 'machines'> {
  const size = { workloads: workloads.length + machineGroups(machines).length, pods: podsOf(workloads) };
  return machines.length === 0 ? size : { ...size, machines: countMachines(machines) };
}

/** The longest grace period of the pods; Kubernetes' default if it is unknown. At most a day, because one owner must not set the date of all. */
export function longestDrainMs(inventory: Inventory, namespaces: ReadonlySet<string>): number {
  const seconds = meshedIn(inventory, namespaces).map(({ graceSeconds = 30 }) => graceSeconds);
  return Math.min(dayMs, 1000 * seconds.reduce((most, each) => Math.max(most, each), 30));
}

/** The workloads in the mesh of these namespaces. */
export function meshedIn({ workloads }: Inventory, namespaces: ReadonlySet<string>): readonly InventoryWorkload[] {
  return workloads.filter(({ namespace, outsideMesh }) => !outsideMesh && namespaces.has(namespace));
}
