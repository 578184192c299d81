// Plans an edit for all clusters of a fleet: each has its own inventory, and may have its own rollouts file and excluded namespaces.
import { dirname, join } from 'node:path';
import { clustersDiffer } from '../../core/rollout/fleet/index.ts';
import { type Inventory, joinInventories, withOwners } from '../../core/rollout/inventory/index.ts';
import { type Plan, plan } from '../../core/rollout/plan/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import { listNames } from '../../core/std/list-names.ts';
import type { Io } from '../shared/io.ts';
import { compare, joinsOthers, type PlanFlags, refuseToForget, withLock } from './compare.ts';
import type { ReadInventory } from './inventory.ts';
import { fileOf, isAt, loadSides, type Sides } from './sides.ts';

/** The clusters that need a plan of their own. If a flag names the rollouts file of some clusters, only these need one. */
export function clustersToPlan(sides: Sides, read: ReadInventory): readonly string[] {
  const all = allClusters(sides, read);
  const readers = all.filter((name) => namesOwnFile(sides, name));
  if (readers.length > 0) return readers;
  return all.length > 0 && movesOnlyUnnamed(sides, all) ? [...all, unnamed] : all;
}

/** Stands for the clusters whose commands have no `--cluster`, and therefore use the shared file. */
const unnamed = '(no --cluster)';

/** Whether the shared file was edited, although each of these clusters has its own. */
function movesOnlyUnnamed({ from, to }: Sides, clusters: readonly string[]): boolean {
  if (from === undefined || !isAt(to, 'rollouts.yml')) return false;
  if (clusters.some((name) => fileOf(to.fleet, name) === 'rollouts.yml')) return false;
  return plan({ from, to, inventory: joinInventories([]), nowMs: 0 }).somethingMoves;
}

function namesOwnFile({ from, to }: Sides, cluster: string): boolean {
  return isOwnFile(to, cluster) || (from !== undefined && isOwnFile(from, cluster) && !isAt(to, 'rollouts.yml'));
}

/** Whether this version is the cluster's own file, and not the shared one. */
function isOwnFile(to: Sides['to'], cluster: string): boolean {
  return isAt(to, fileOf(to.fleet, cluster)) && !isAt(to, 'rollouts.yml');
}

/** Those of the snapshot and those that it lacks, or those of fairway.yml if they differ or did. */
function allClusters({ from, to: { fleet } }: Sides, { clusters }: ReadInventory): readonly string[] {
  const listed = [...((fleet.clusters ?? from?.fleet.clusters)?.keys() ?? [])];
  // If clusters differ, a name that fairway.yml lacks must be an error. A plan with the shared rules would miss edits of a cluster's own file.
  const needsNames = clusters.size > 0 && clustersDiffer(fleet);
  if (needsNames || listed.some((name) => clusters.has(name))) return [...new Set([...clusters.keys(), ...listed])];
  if (clusters.size > 0) return [...clusters.keys()];
  const differ = clustersDiffer(fleet) || (from !== undefined && clustersDiffer(from.fleet));
  return differ ? listed : [];
}

/** A name is valid if fairway.yml lists it, or lists no cluster. */
export function removedClusters({ from, to }: Sides): readonly Problem[] {
  const names = [...(from?.fleet.clusters?.keys() ?? [])].filter((name) => to.fleet.clusters?.has(name) === false);
  if (names.length === 0) return [];
  const message = `fairway.yml no longer lists ${listNames(names)}, so the rules are invalid for servers and commands with such a --cluster`;
  return [
    {
      code: 'cluster-unknown',
      severity: 'warning',
      message,
      hint: 'keep the name in fairway.yml while the cluster exists',
    },
  ];
}

interface Target {
  readonly sides: Sides;
  readonly inventory: Inventory;
  /** The snapshot has only other clusters. */
  readonly isMissing: boolean;
  readonly problems: readonly Problem[];
}

/** The plan of each cluster and its inputs, by the cluster's name. */
export async function planClusters(
  { names, fleetSides }: { readonly names: readonly string[]; readonly fleetSides: Sides },
  read: ReadInventory,
  flags: PlanFlags,
  io: Io,
): Promise<{ readonly plans: ReadonlyMap<string, Plan>; readonly targets: ReadonlyMap<string, Target> }> {
  const targets = new Map<string, Target>();
  for (const name of names) {
    const { sides, problems } = await sidesOf(name, fleetSides, flags, io);
    const isMissing = read.clusters.size > 0 && !read.clusters.has(name);
    const own = isMissing ? joinInventories([]) : (read.clusters.get(name) ?? read.inventory);
    targets.set(name, { sides, inventory: withOwners(own, sides.to.fleet.ownerLabel), isMissing, problems });
  }
  const isAssumed = isUnnamedSnapshot(names, read, flags);
  if (isAssumed) refuseToForget(flags);
  const locked = flags.writeLock === true ? await writeLocks(targets, flags, io) : targets;
  const [plans, assumed] = [new Map<string, Plan>(), isAssumed ? [unnamedSnapshot] : []];
  for (const [name, { sides, inventory, isMissing, problems }] of locked) {
    const result = await compare({ ...read, ...sides, inventory }, { ...flags, cluster: name }, io);
    const own = name === unnamed ? [] : isMissing ? [missingCluster] : assumed;
    plans.set(name, { ...result, problems: [...own, ...problems, ...result.problems] });
  }
  return { plans, targets };
}

/** A file with another name, such as rollouts.before.yml, is a version of the shared file. It says nothing about a cluster's own. */
async function sidesOf(
  cluster: string,
  fleetSides: Sides,
  { lock, ...others }: PlanFlags,
  io: Io,
): Promise<Pick<Target, 'sides' | 'problems'>> {
  if (cluster === unnamed) return { sides: fleetSides, problems: [] };
  // The file of --lock belongs to the file of --to.
  const hasOther = fileOf(fleetSides.to.fleet, cluster) !== 'rollouts.yml' && !namesOwnFile(fleetSides, cluster);
  const flags = lock === false || (lock !== undefined && !hasOther) ? { ...others, lock } : others;
  const sides = await loadSides({ ...flags, cluster }, io);
  const isShared = (side: Sides['from']): boolean =>
    side !== undefined && fileOf(side.fleet, cluster) !== 'rollouts.yml' && !isOwnFile(side, cluster);
  if (namesOwnFile(fleetSides, cluster) || ![sides.from, sides.to].some(isShared)) return { sides, problems: [] };
  const usual = join(dirname(sides.to.paths.fleet), 'rollouts.yml');
  const own = isShared(sides.to) ? await loadSides({ ...flags, cluster, from: 'none', to: usual }, io) : sides;
  return { sides: { ...own, from: sides.from && own.to }, problems: sides.from === undefined ? [] : [notCompared] };
}

const notCompared: Problem = {
  code: 'old-version-unknown',
  severity: 'warning',
  message:
    "--from and --to are versions of the shared file, so the plan does not show edits of this cluster's own file",
  hint: 'compare Git revisions, or plan this cluster with --cluster',
};

/** Whether the plan is for several clusters, and the snapshot does not show which of them it has. */
export function isUnnamedSnapshot(names: readonly string[], { clusters }: ReadInventory, flags: PlanFlags): boolean {
  return flags.snapshot !== undefined && clusters.size === 0 && names.filter((name) => name !== unnamed).length > 1;
}

export const unnamedSnapshot: Problem = {
  code: 'cluster-missing',
  severity: 'warning',
  message: 'the snapshot is of one cluster without a name, so the plan assumes that every cluster has its workloads',
  hint: 'take it with `fairway snapshot --all-contexts`, or name its cluster with --cluster',
};

const missingCluster: Problem = {
  code: 'cluster-missing',
  severity: 'warning',
  message: 'the snapshot lacks this cluster, so the plan shows only how its shares change',
  hint: 'take a snapshot of all clusters of fairway.yml, or plan one cluster with --cluster',
};

/** Clusters with the same rollouts file share its lock, which then has the namespaces of all of them. */
async function writeLocks(
  targets: ReadonlyMap<string, Target>,
  flags: PlanFlags,
  io: Io,
): Promise<ReadonlyMap<string, Target>> {
  const result = new Map(targets);
  for (const some of Map.groupBy(targets, ([, { sides }]) => sides.to.paths.lock).values()) {
    const first = some.find(([name, { sides }]) => sides.from !== undefined && !joinsOthers(sides, name)) ?? some[0];
    if (first === undefined) continue;
    const inventory = joinInventories(some.map(([, target]) => target.inventory));
    // The namespaces of a missing cluster may still exist.
    const forget = flags.forget === true && !some.some(([, { isMissing }]) => isMissing);
    const all = some.map(([, { sides }]) => sides);
    const shared = { ...withCommonExclusions(first[1].sides, all), inventory };
    const { lock } = await withLock(shared, { ...flags, forget }, io);
    for (const [name, { sides, ...rest }] of some)
      result.set(name, { ...rest, sides: { ...sides, to: { ...sides.to, lock } } });
  }
  return result;
}

/** A namespace that only some of the clusters exclude stays in their lock. */
function withCommonExclusions(first: Sides, all: readonly Sides[]): Sides {
  const common = (side: Sides['to'], key: 'from' | 'to'): Sides['to'] => {
    const lists = all.map((each) => new Set(each[key]?.fleet.exclude.map(({ text }) => text)));
    const exclude = side.fleet.exclude.filter(({ text }) => lists.every((list) => list.has(text)));
    return { ...side, fleet: { ...side.fleet, exclude } };
  };
  return { ...first, from: first.from && common(first.from, 'from'), to: common(first.to, 'to') };
}
