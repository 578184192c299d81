// Reads the chosen clusters and writes their snapshot to stdout.
import { type ClusterInventory, countMachines, formatSnapshot } from '../../core/rollout/inventory/index.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { withDifferences } from '../shared/change/revision-differences.ts';
import { type ClustersFlags, readClusters } from '../shared/clusters.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { loadLocalFleet } from '../shared/rollout-files.ts';
import { readInventory } from './read-cluster.ts';
import { readLostFinder } from './selecting.ts';

export interface SnapshotFlags extends ClustersFlags {
  readonly fleet?: string;
}

export async function runSnapshot(flags: SnapshotFlags, io: Io): Promise<void> {
  const fleet = await loadLocalFleet(flags, io);
  const clusters = await readClusters(flags, io, async (cluster, name) => {
    const warn = (message: string): void => writeLine(io.stderr, `warning: ${message}`);
    const findLost = await readLostFinder(cluster, fleet, warn);
    const inventory = await readInventory(cluster, { ...fleet, findLost });
    writeLine(io.stderr, sizeOf(inventory, name));
    return { ...inventory, revisions: await withDifferences(cluster, inventory.revisions) };
  });
  io.stdout.write(formatSnapshot(clusters));
}

function sizeOf({ namespaces, workloads, machines = [] }: ClusterInventory, name: string): string {
  const vms = machines.length === 0 ? '' : `, ${pluralize(countMachines(machines), 'VM')}`;
  const size = `${pluralize(namespaces.length, 'namespace')}, ${pluralize(workloads.length, 'workload')}${vms}`;
  return name === '' ? size : `${name}: ${size}`;
}
