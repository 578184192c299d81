// `fairway plan`: compares two versions of rollouts.yml over an inventory, and prints the moves.
import type { Plan } from '../../core/rollout/plan/index.ts';
import type { Problem } from '../../core/std/errors.ts';
import type { Io } from '../shared/io.ts';
import { writeProblems } from '../shared/print.ts';
import { compare, type PlanFlags, refuseToForget, withLock } from './compare.ts';
import { clustersToPlan, isUnnamedSnapshot, planClusters, removedClusters, unnamedSnapshot } from './fleet.ts';
import { inventoryFor, type ReadInventory, readInventory } from './inventory.ts';
import { printPlan } from './print.ts';
import { printClusters, problemsOf } from './print-clusters.ts';
import { loadSides, type Sides } from './sides.ts';

export async function runPlan(flags: PlanFlags, io: Io): Promise<void> {
  const fleetSides = await loadSides(flags, io);
  const read = await readInventory(flags, fleetSides.to.fleet, io);
  const clusters = flags.cluster === undefined ? clustersToPlan(fleetSides, read) : [];
  if (clusters.length > 1) {
    const { plans, targets } = await planClusters({ names: clusters, fleetSides }, read, flags, io);
    const shown = new Map(
      Array.from(plans, ([name, plan]) => [
        name,
        withFleetProblems(plan, fleetSides, targets.get(name)?.sides.isOldInvalid),
      ]),
    );
    await printClusters(shown, flags.output, io);
    return finish([...plans.values()], [...problemsOf(plans), ...removedClusters(fleetSides)], flags, io);
  }
  await planOne({ only: clusters[0], fleetSides }, read, flags, io);
}

/** One plan: for the cluster of `--cluster`, for `only`, or for all clusters because they do not differ. */
async function planOne(
  { only, fleetSides }: { readonly only: string | undefined; readonly fleetSides: Sides },
  read: ReadInventory,
  flags: PlanFlags,
  io: Io,
): Promise<void> {
  const inventory = inventoryFor(flags.cluster ?? only, read);
  const hasRules =
    only !== undefined && (fleetSides.to.fleet.clusters ?? fleetSides.from?.fleet.clusters)?.has(only) === true;
  const sides = hasRules ? await loadSides({ ...flags, cluster: only }, io) : fleetSides;
  const covered = (flags.cluster ?? only) === undefined ? [...(sides.to.fleet.clusters?.keys() ?? [])] : [];
  const isAssumed = isUnnamedSnapshot(covered, read, flags);
  if (isAssumed) refuseToForget(flags);
  const to = flags.writeLock === true ? await withLock({ ...sides, inventory }, flags, io) : sides.to;
  const compared = await compare({ ...read, ...sides, to, inventory }, flags, io);
  const result = isAssumed ? { ...compared, problems: [unnamedSnapshot, ...compared.problems] } : compared;
  await printPlan(withFleetProblems(result, fleetSides, sides.isOldInvalid), flags.output, io);
  finish([result], [...result.problems, ...removedClusters(fleetSides)], flags, io);
}

/** The reader of a comment on a pull request does not see stderr. */
function withFleetProblems(plan: Plan, sides: Sides, isOldInvalid = false): Plan {
  return {
    ...plan,
    problems: [...(isOldInvalid ? [oldInvalid] : []), ...removedClusters(sides), ...plan.problems],
  };
}

/** It does not count for --strict, which must accept the edit that repairs the file. */
const oldInvalid: Problem = {
  code: 'old-version-unknown',
  severity: 'warning',
  message: 'the old version is invalid, so every namespace is treated as new',
  hint: 'name the last valid version with --from',
};

function finish(plans: readonly Plan[], problems: readonly Problem[], { strict = false }: PlanFlags, io: Io): void {
  writeProblems(problems, io);
  const isInvalid = problems.some(({ severity }) => severity === 'error' || strict);
  io.exitCode = isInvalid ? 2 : plans.some(({ somethingMoves }) => somethingMoves) ? 1 : 0;
}
