// Plans an edit for all clusters of a fleet: each has its own inventory, and may have its own rollouts file and excluded namespaces.
import type { Fleet } from '../../core/rollout/fleet/index.ts';
import { type Inventory, joinInventories, withOwners } from '../../core/rollout/inventory/index.ts';
import type { Plan } from '../../core/rollout/plan/index.ts';
import type { Io } from '../shared/io.ts';
import { clustersDiffer } from '../shared/unnamed-cluster.ts';
import { compare, type PlanFlags, withLock } from './compare.ts';
import type { ReadInventory } from './inventory.ts';
import { loadSides, type Sides } from './sides.ts';

/** The clusters that need a plan of their own: those of the snapshot, or those of fairway.yml if they differ. */
export function clustersToPlan(fleet: Fleet, { clusters }: ReadInventory): readonly string[] {
  if (clusters.size > 0) return [...clusters.keys()];
  return clustersDiffer(fleet) ? [...(fleet.clusters?.keys() ?? [])] : [];
}

interface Target {
  readonly sides: Sides;
  readonly inventory: Inventory;
}

/** The plans by the names of the clusters. */
export async function planClusters(
  names: readonly string[],
  read: ReadInventory,
  flags: PlanFlags,
  io: Io,
): Promise<ReadonlyMap<string, Plan>> {
  const targets = new Map<string, Target>();
  for (const name of names) {
    const sides = await loadSides({ ...flags, cluster: name }, io);
    const inventory = withOwners(read.clusters.get(name) ?? read.inventory, sides.to.fleet.ownerLabel);
    targets.set(name, { sides, inventory });
  }
  const locked = flags.writeLock === true ? await writeLocks(targets, flags, io) : targets;
  const plans = new Map<string, Plan>();
  for (const [name, { sides, inventory }] of locked)
    plans.set(name, await compare({ ...sides, inventory, sources: read.sources }, flags, io));
  return plans;
}

/** Clusters with the same rollouts file share its lock, which then has the namespaces of all of them. */
async function writeLocks(
  targets: ReadonlyMap<string, Target>,
  flags: PlanFlags,
  io: Io,
): Promise<ReadonlyMap<string, Target>> {
  const result = new Map(targets);
  for (const some of Map.groupBy(targets, ([, { sides }]) => sides.to.paths.lock).values()) {
    const [first] = some;
    if (first === undefined) continue;
    const inventory = joinInventories(some.map(([, target]) => target.inventory));
    const { lock } = await withLock({ ...first[1].sides, inventory }, flags, io);
    for (const [name, { sides, inventory: own }] of some)
      result.set(name, { sides: { ...sides, to: { ...sides.to, lock } }, inventory: own });
  }
  return result;
}
