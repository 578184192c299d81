// Public API of inventory: the namespaces and workloads that a plan is made for.
export { workloadKey } from '../../workload/manifests/index.ts';
export { formatSnapshot } from './format-snapshot.ts';
export { fromManifests, namespaceProblems } from './from-manifests.ts';
export {
  type Activity,
  type ClusterInventory,
  type InstalledRevision,
  type Inventory,
  type InventoryWorkload,
  isInstalled,
  labelledRevision,
  lostObjectKeys,
  ownerIn,
  resolveTag,
  servedLabels,
  withOwners,
} from './inventory.ts';
export { joinInventories } from './join-inventories.ts';
export {
  connectedRevision,
  countMachines,
  isHealthyEntry,
  type Machines,
  machineGroups,
  machinesOf,
} from './machines.ts';
export { isNameOnly, type Namespace, parseNamespaces } from './namespaces.ts';
export { parseSnapshot, type Snapshot, snapshotJsonSchema } from './snapshot.ts';
export { withWritten } from './with-written.ts';
