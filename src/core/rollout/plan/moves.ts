// The namespaces that an edit moves, with reasons. A move is needless if the shares did not require it: the bucket is the same or has another name, and the share of
// the old revision did not shrink or that of the new one did not grow.
import type { Inventory } from '../inventory/index.ts';
import { type Assignment, type Bucket, type Resolver } from '../spec/index.ts';
import { isOlder } from './lower-version.ts';
import { withFormerRevisions } from './removed-version.ts';
import { avoidableRenames, bucketOf } from './renamed.ts';
import { meshedWorkloads, sizeOf } from './scale.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

export interface Move {
  readonly namespace: string;
  /** Absent if it was not in the mesh, had no revision, or there was no rollouts.yml. */
  readonly from?: string;
  /** Absent if it is no longer in the mesh, or two patterns of equal length match it. */
  readonly to?: string;
  readonly direction: 'forward' | 'backward' | 'entering' | 'leaving';
  /** `share`: the slot has another owner. `bucket`: another pattern matches. `mesh`: it enters or leaves the mesh. `salt`: it has another slot. */
  readonly because: 'share' | 'bucket' | 'mesh' | 'salt' | 'tie';
  readonly bucket?: { readonly from?: string; readonly to?: string };
  readonly slot?: number;
  readonly needless: boolean;
  readonly workloads: number;
  readonly pods: number;
  /** Virtual machines. Absent: none. */
  readonly machines?: number;
}

interface MovesInput {
  readonly before: Resolver | undefined;
  readonly resolved: ReadonlyMap<string, Assignment>;
  readonly from: Side | undefined;
  readonly to: Side;
  readonly inventory: Inventory;
}

/** In the order of `resolved`. */
export function movesOf({ before, resolved, from, to, inventory }: MovesInput): readonly Move[] {
  const workloads = meshedWorkloads(inventory);
  const machines = Map.groupBy(inventory.machines ?? [], ({ namespace }) => namespace);
  const sides = sidesOf(from, to, avoidableRenames({ from, to, before }, resolved.values()));
  const formerBuckets = from && bucketsIfSamePatterns(from, to);
  const moves: Move[] = [];
  for (const [namespace, assignment] of resolved) {
    const bucket = formerBuckets?.get(bucketOf(assignment));
    const former = bucket === undefined ? before?.resolve(namespace) : before?.resolveIn(namespace, bucket);
    const move = moveOf(former, assignment, sides);
    if (move === undefined) continue;
    moves.push({ namespace, ...move, ...sizeOf(workloads.get(namespace) ?? [], machines.get(namespace)) });
  }
  return withExactShares(moves, sides);
}

/** In an exact bucket, new namespaces can require moves too. So a move is required if it is part of the net loss and gain of its two revisions. */
function withExactShares(moves: readonly Move[], sides: Sides): readonly Move[] {
  const isExact = ({ because, bucket: { from = '', to = '' } = {} }: Move): boolean =>
    (because === 'share' || isRenamed(from, to, sides)) && sides.fleet.buckets.get(to)?.mode === 'exact';
  const [gains, exact] = [new Map<string, number>(), moves.filter(isExact)];
  const gainOf = (move: Move, side: 'from' | 'to'): number => gains.get(`${move[side]} ${move.bucket?.to}`) ?? 0;
  const count = (move: Move, step: number): void => {
    gains.set(`${move.from} ${move.bucket?.to}`, gainOf(move, 'from') - step);
    gains.set(`${move.to} ${move.bucket?.to}`, gainOf(move, 'to') + step);
  };
  for (const move of exact) count(move, 1);
  return moves.map((move) => {
    if (!isExact(move)) return move;
    const isRequired = gainOf(move, 'from') < 0 && gainOf(move, 'to') > 0;
    if (isRequired) count(move, -1);
    return { ...move, needless: !isRequired };
  });
}

/** The old buckets by name. Most edits change only shares, so that each namespace keeps its bucket. */
function bucketsIfSamePatterns(from: Side, to: Side): ReadonlyMap<string | undefined, Bucket> | undefined {
  const namesOf = (side: Side) => JSON.stringify(bucketsOf(side).map(({ name }) => name));
  return namesOf(from) === namesOf(to) ? bucketsByName(from) : undefined;
}

interface Sides {
  readonly from: ReadonlyMap<string, Bucket['shares']> | undefined;
  readonly to: ReadonlyMap<string, Bucket['shares']>;
  readonly renamed: ReturnType<typeof avoidableRenames>;
  readonly fleet: Side['fleet'];
  readonly sameSalt: boolean;
}

function sidesOf(old: Side | undefined, present: Side, renamed: Sides['renamed']): Sides {
  const [from, to] = [old && sharesByBucket(old), sharesByBucket(present)];
  const fleet = withFormerRevisions(old, present);
  return { from, to, renamed, fleet, sameSalt: old?.fleet.salt === present.fleet.salt };
}

function sharesByBucket(side: Side): ReadonlyMap<string, Bucket['shares']> {
  return new Map(bucketsOf(side).map(({ name, shares }) => [name, shares]));
}

function moveOf(
  before: Assignment | undefined,
  after: Assignment,
  sides: Sides,
): Omit<Move, 'namespace' | 'workloads' | 'pods'> | undefined {
  const [from, to] = [revisionOf(before), revisionOf(after)];
  if (from === to) return undefined;
  const [oldBucket, newBucket] = [bucketOf(before), bucketOf(after)];
  const bucket = {
    ...(oldBucket === undefined ? {} : { from: oldBucket }),
    ...(newBucket === undefined ? {} : { to: newBucket }),
  };
  return {
    ...(from === undefined ? {} : { from }),
    ...(to === undefined ? {} : { to }),
    direction:
      from === undefined
        ? 'entering'
        : to === undefined
          ? 'leaving'
          : isOlder(to, from, sides.fleet)
            ? 'backward'
            : 'forward',
    because: reasonOf(before, after, sides),
    bucket,
    ...(after.kind === 'assigned' ? { slot: after.slot } : {}),
    needless: from !== undefined && to !== undefined && isNeedless(from, to, sides, [oldBucket, newBucket]),
  };
}

export function revisionOf(assignment: Assignment | undefined): string | undefined {
  return assignment?.kind === 'assigned' ? assignment.revision : undefined;
}

function reasonOf(before: Assignment | undefined, after: Assignment, { sameSalt }: Sides): Move['because'] {
  if (after.kind === 'tie' || before?.kind === 'tie') return 'tie';
  if (after.kind === 'outside' || before?.kind !== 'assigned') return 'mesh';
  if (before.bucket !== after.bucket) return 'bucket';
  return sameSalt ? 'share' : 'salt';
}

function isNeedless(from: string, to: string, sides: Sides, [old = '', present = '']: (string | undefined)[]): boolean {
  if (old !== present && !isRenamed(old, present, sides)) return false;
  const growth = (revision: string): number =>
    (sides.to.get(present)?.get(revision) ?? 0) - (sides.from?.get(old)?.get(revision) ?? 0);
  return growth(from) >= 0 || growth(to) <= 0;
}

function isRenamed(old: string, present: string, { renamed }: Sides): boolean {
  return renamed.get(present)?.name === old;
}
