// Compares two versions of rollouts.yml over an inventory, and writes the lock of the new one.
import { inventorySteps } from '../../core/admission/adoption/index.ts';
import type { Inventory } from '../../core/rollout/inventory/index.ts';
import { hasLaterLock, nextLock, type Plan, plan } from '../../core/rollout/plan/index.ts';
import { findConflicts, formatLock } from '../../core/rollout/spec/index.ts';
import { type Problem, UsageError } from '../../core/std/errors.ts';
import { pluralize } from '../../core/std/pluralize.ts';
import { parseRfc3339 } from '../../core/std/rfc3339.ts';
import type { Io } from '../shared/io.ts';
import { writeLine } from '../shared/print.ts';
import { replaceFile } from '../shared/replace-file.ts';
import type { RolloutFiles } from '../shared/rollout-files.ts';
import type { InventoryFlags, ReadInventory } from './inventory.ts';
import type { lostPodProblems } from './lost-pods.ts';
import { timeOf } from './place.ts';
import { fileOf, type SideFlags, type Sides } from './sides.ts';

export interface PlanFlags extends SideFlags, InventoryFlags {
  readonly output: 'table' | 'json' | 'yaml' | 'markdown';
  readonly now?: string;
  readonly strict?: boolean;
  readonly forget?: boolean;
}

export interface Comparison extends Sides {
  readonly inventory: Inventory;
}

/** The plan, with the problems of all files and of the manifests. */
export async function compare(
  { from, to, toPlace, inventory, sources, warnings }: Comparison & Pick<ReadInventory, 'sources' | 'warnings'>,
  flags: PlanFlags,
  io: Io,
): Promise<Plan> {
  const nowMs = flags.now === undefined ? await timeOf(toPlace, io) : parseTime(flags.now);
  const lost = sources.length === 0 ? [] : await lostPodsIn(sources, { to, inventory, namespace: flags.namespace });
  const comparison = plan({ from, to, inventory, nowMs, nextSteps: inventorySteps(inventory) });
  const names = inventory.namespaces.map(({ name }) => name);
  const conflicts = findConflicts(to.rollouts, names).filter(({ code }) => code !== 'pattern-tie');
  const ties = comparison.problems.some(({ code }) => code === 'pattern-tie') ? [] : newTies({ from, to });
  const later = sharesLaterLock({ from, to }) ? [laterLock] : [];
  const own = joinsOthers({ from, to }, flags.cluster) ? comparison.problems.map(withJoinHint) : comparison.problems;
  return { ...comparison, problems: [...to.warnings, ...later, ...warnings, ...conflicts, ...ties, ...own, ...lost] };
}

function withJoinHint(problem: Problem): Problem {
  const hint =
    'the cluster now follows the lock of other clusters; to avoid that, switch it while both files give 100% to the same revision';
  return problem.code === 'needless-moves' ? { ...problem, hint } : problem;
}

/** An old version that is a plain file uses the lock of the new one, if it has none. That lock may have been written since. */
function sharesLaterLock({ from, to }: Pick<Sides, 'from' | 'to'>): boolean {
  return from?.isPlainFile === true && from.paths.lock === to.paths.lock && hasLaterLock(from, to);
}

const laterLock: Problem = {
  code: 'old-version-unknown',
  severity: 'warning',
  message: 'the lock was written for the new version, so the plan may name the wrong namespaces',
  hint: 'name a Git revision with --from, or put the old lock beside the old file: OLD.lock for OLD.yml',
};

/** The ties that the edit adds for names that do not exist yet. `fairway bundle` rejects them. */
function newTies({ from, to }: Pick<Sides, 'from' | 'to'>): readonly Problem[] {
  const known = new Set(from?.rollouts.buckets.map(({ name }) => name));
  if (from === undefined || to.rollouts.buckets.every(({ name }) => known.has(name))) return [];
  const tiesOf = ({ rollouts }: RolloutFiles) => findConflicts(rollouts).filter(({ code }) => code === 'pattern-tie');
  const keyOf = ({ message }: Problem): string => message.replaceAll(/\(line \d+\)/g, '');
  const old = new Set(tiesOf(from).map(keyOf));
  return tiesOf(to).flatMap((tie) => (old.has(keyOf(tie)) ? [] : { ...tie, severity: 'warning' }));
}

/** Loaded only for manifests. */
async function lostPodsIn(...input: Parameters<typeof lostPodProblems>): Promise<readonly Problem[]> {
  const loaded = await import('./lost-pods.ts');
  return loaded.lostPodProblems(...input);
}

/** Writes the lock atomically, and returns the new version with it. */
export async function withLock(
  { from, to, toPlace, inventory }: Comparison,
  flags: PlanFlags,
  io: Io,
): Promise<RolloutFiles> {
  const path = to.paths.lock;
  if (toPlace.revision !== undefined || path === undefined)
    throw new UsageError('--write-lock needs a file to write', {
      hint: 'name a file of the working tree with --to, and leave out --no-lock',
    });
  if (mayLackNames(to, inventory, flags.cluster)) refuseToForget(flags);
  const before = sharesLaterLock({ from, to }) || joinsOthers({ from, to }, flags.cluster) ? undefined : from;
  const { lock, unknown } = nextLock({ from: before, to, inventory, forget: flags.forget === true });
  replaceFile(path, formatLock(lock), io);
  writeLine(io.stderr, `wrote ${path}: ${pluralize(lock.size, 'bucket')}`);
  const verb =
    flags.forget === true
      ? 'dropped'
      : 'kept, though it is neither in the files nor in the inventory (--forget drops it)';
  for (const one of unknown) writeLine(io.stderr, `note: ${verb}: ${one}`);
  return { ...to, lock };
}

/** Whether the cluster changes to a file that other clusters have used. Their lock must not start from that of its old file. */
export function joinsOthers({ from, to }: Pick<Sides, 'from' | 'to'>, cluster: string | undefined): boolean {
  if (from === undefined || cluster === undefined) return false;
  const hadFile = (name: string): boolean => fileOf(from.fleet, name) === fileOf(to.fleet, cluster);
  return !hadFile(cluster) && [...(from.fleet.clusters?.keys() ?? [])].some(hadFile);
}

/** Whether the inventory may lack existing namespaces of an exact bucket. */
function mayLackNames({ lock, fleet }: RolloutFiles, { namespaces }: Inventory, cluster: string | undefined): boolean {
  const hasNames = [...(lock ?? [])].some(
    ([name, { names }]) => names.size > 0 && fleet.buckets.get(name)?.mode === 'exact',
  );
  const isShared = [...(fleet.clusters?.keys() ?? [])].some(
    (name) => cluster !== undefined && name !== cluster && fileOf(fleet, name) === fileOf(fleet, cluster),
  );
  return hasNames && (isShared || namespaces.length === 0);
}

/** Call this if the inventory is incomplete, because a namespace can move if the lock loses its name. @throws UsageError if --forget is set */
export function refuseToForget({ forget = false }: PlanFlags): void {
  if (forget)
    throw new UsageError('--forget would drop namespaces from the lock that may still exist', {
      hint: 'give a snapshot of all clusters that use this file, and leave out --cluster',
    });
}

function parseTime(text: string): number {
  const ms = parseRfc3339(text);
  if (ms === undefined)
    throw new UsageError(`--now ${text} is not a time of RFC 3339`, { hint: 'write for example 2026-11-30T08:00:00Z' });
  return ms;
}
