// Assigns slots to revisions, and hands slots over when shares change (docs/explanation/slots.md). As few slots as possible move, and only from
// revisions whose share falls to revisions whose share grows.
import { compareRevisions } from './version-order.ts';

/** The units [from, to) of one revision. Units are slots, or in an exact bucket the ranks of its names. */
export interface Run {
  readonly revision: string;
  readonly from: number;
  readonly to: number;
}

/** The number of units of each revision. */
export type Quota = ReadonlyMap<string, number>;

/** The assignment without a lock: the oldest revision has the lowest units. */
export function layOut(quota: Quota): readonly Run[] {
  let from = 0;
  return [...quota]
    .filter(([, size]) => size > 0)
    .sort(([a], [b]) => compareRevisions(a, b))
    .map(([revision, size]) => ({ revision, from, to: (from += size) }));
}

/**
 * The runs after the shares have changed to `quota`, which must have as many units. Revisions with too many units give some away, the oldest first.
 * Each gives first to newer revisions, the newest first, from its highest units down; then to older ones, the oldest first, from its lowest units up.
 */
export function handOver(runs: readonly Run[], quota: Quota): readonly Run[] {
  const owned = Map.groupBy(runs, ({ revision }) => revision);
  const missingUnits = (revision: string): number => (quota.get(revision) ?? 0) - sizeOf(owned.get(revision) ?? []);
  const revisions = [...new Set([...owned.keys(), ...quota.keys()])].sort(compareRevisions);
  const needs = new Map(revisions.map((revision) => [revision, Math.max(0, missingUnits(revision))]));
  const givers = revisions.filter((revision) => missingUnits(revision) < 0);
  const handedOver = givers.flatMap((giver) => give(owned.get(giver) ?? [], -missingUnits(giver), needs));
  const kept = runs.filter(({ revision }) => !givers.includes(revision));
  return joined([...kept, ...handedOver]);
}

/** Gives `surplus` units of one revision to those in `needs`, and reduces their needs. Returns all of its former units with their new owners. */
function give(runs: readonly Run[], surplus: number, needs: Map<string, number>): Run[] {
  const remaining = [...runs].sort((a, b) => a.from - b.from);
  const giver = remaining[0]?.revision ?? '';
  const receivers = [...needs.keys()].sort(compareRevisions);
  const newer = receivers.filter((receiver) => compareRevisions(receiver, giver) > 0).toReversed();
  const older = receivers.filter((receiver) => compareRevisions(receiver, giver) < 0);
  const handedOver: Run[] = [];
  let left = surplus;
  for (const receiver of [...newer, ...older]) {
    const amount = Math.min(left, needs.get(receiver) ?? 0);
    if (amount === 0) continue;
    const from = newer.includes(receiver) ? 'top' : 'bottom';
    handedOver.push(...take(remaining, amount, from).map((run) => ({ ...run, revision: receiver })));
    needs.set(receiver, (needs.get(receiver) ?? 0) - amount);
    left -= amount;
  }
  return [...remaining, ...handedOver];
}

/** Removes `amount` units from one end of `remaining`, which is sorted, and returns them. */
function take(remaining: Run[], amount: number, end: 'top' | 'bottom'): Run[] {
  const taken: Run[] = [];
  for (let left = amount; left > 0;) {
    const run = end === 'top' ? remaining.pop() : remaining.shift();
    if (run === undefined) break;
    const size = Math.min(left, run.to - run.from);
    left -= size;
    const cut = end === 'top' ? run.to - size : run.from + size;
    const low = { ...run, to: cut };
    const high = { ...run, from: cut };
    taken.push(end === 'top' ? high : low);
    if (size === run.to - run.from) continue;
    if (end === 'top') remaining.push(low);
    else remaining.unshift(high);
  }
  return taken;
}

function sizeOf(runs: readonly Run[]): number {
  return runs.reduce((sum, { from, to }) => sum + to - from, 0);
}

/** Sorts the runs and joins neighbours of the same revision. This is the form in the lock. */
function joined(runs: readonly Run[]): readonly Run[] {
  const result: Run[] = [];
  for (const run of [...runs].sort((a, b) => a.from - b.from)) {
    const last = result.at(-1);
    if (last?.revision === run.revision) result[result.length - 1] = { ...last, to: run.to };
    else result.push(run);
  }
  return result;
}

/** The revision that owns a unit. */
export function ownerOf(runs: readonly Run[], unit: number): string | undefined {
  return runs.find(({ from, to }) => from <= unit && unit < to)?.revision;
}

/** Distributes `count` names by the largest remainder. Of equal remainders, the older revision wins. */
export function quotaOf(shares: Quota, count: number, whole: number): Quota {
  const rows = [...shares]
    .sort(([a], [b]) => compareRevisions(a, b))
    .map(([revision, share]) => ({
      revision,
      size: Math.floor((share * count) / whole),
      rest: (share * count) % whole,
    }));
  const left = count - rows.reduce((sum, { size }) => sum + size, 0);
  const first = new Set([...rows].sort((a, b) => b.rest - a.rest).slice(0, left));
  return new Map(rows.map((row) => [row.revision, row.size + (first.has(row) ? 1 : 0)]));
}
