// The lock to commit with an edit: the owners before the edit, handed over to the new shares. Buckets that another branch added, and names that
// the inventory lacks, are kept unless `forget` is set.
import type { Inventory } from '../inventory/index.ts';
import {
  type Bucket,
  createResolver,
  handOver,
  handOverNames,
  type Lock,
  type LockBucket,
  type Ownership,
  ownerOf,
  type Resolver,
} from '../spec/index.ts';
import { movesFewestSlots } from './buckets.ts';
import { hasSidecars } from './obstacles.ts';
import { bucketOf, haveOtherShares, renamedBuckets } from './renamed.ts';
import { bucketsByName, bucketsOf, type Side } from './side.ts';

export interface NextLock {
  readonly lock: Lock;
  /** Buckets, and names as `bucket: name`, that are in neither the files nor the inventory. They are kept, or with `forget` removed. */
  readonly unknown: readonly string[];
}

interface NextLockInput {
  readonly from?: Side | undefined;
  readonly to: Side;
  readonly inventory: Inventory;
  readonly forget?: boolean;
}

export function nextLock(input: NextLockInput): NextLock {
  const { from, to, inventory, forget = false } = input;
  const after = createResolver(to);
  const before = from === undefined ? undefined : createResolver(from);
  const assignments = inventory.namespaces.map(({ name }) => after.resolve(name));
  const assigned = assignments.filter((one) => one.kind === 'assigned');
  const context: Context = {
    input,
    after,
    before,
    renamed: renamedBuckets({ from, to, before }, assignments),
    old: bucketsByName(from),
    listed: new Set(inventory.namespaces.map(({ name }) => name)),
    meshed: meshedNames(inventory),
    buckets: new Map(assigned.map(({ namespace, bucket }) => [namespace, bucket])),
  };
  const entries = bucketsOf(to).map((bucket) => nextBucket(bucket, context));
  const known = new Set([...entries.map(({ name }) => name), ...context.old.keys()]);
  const unknownEntries = [...(to.lock ?? [])].filter(([name]) => !known.has(name));
  return {
    lock: new Map([...entries.map(({ name, locked }) => [name, locked] as const), ...(forget ? [] : unknownEntries)]),
    unknown: [...entries.flatMap(({ unknown }) => unknown), ...unknownEntries.map(([name]) => name)],
  };
}

function meshedNames({ namespaces, machines = [] }: Inventory): ReadonlySet<string> {
  return new Set([
    ...namespaces.filter(hasSidecars).map(({ name }) => name),
    ...machines.map(({ namespace }) => namespace),
  ]);
}

interface Context {
  readonly input: NextLockInput;
  readonly before: Resolver | undefined;
  readonly after: Resolver;
  readonly old: ReadonlyMap<string, Bucket>;
  readonly renamed: ReturnType<typeof renamedBuckets>;
  /** The names of the inventory. */
  readonly listed: ReadonlySet<string>;
  /** The namespaces that can have sidecars or VMs. */
  readonly meshed: ReadonlySet<string>;
  /** The bucket of each name of the inventory that has one. */
  readonly buckets: ReadonlyMap<string, string>;
}

interface NextBucket {
  readonly name: string;
  readonly locked: LockBucket;
  readonly unknown: readonly string[];
}

/** The owners that the new lock starts from. A lock that was restored with an edit stays, because it takes back the namespaces that moved last. */
function firstOwners(bucket: Bucket, context: Context): Ownership {
  const { input, before, after, old, renamed } = context;
  const [earlier, present] = [old.get(bucket.name) ?? renamed.get(bucket.name), after.ownership(bucket)];
  if (earlier === undefined || before === undefined) return present;
  const owned = before.ownership(earlier);
  const isOwn = ([name]: readonly [string, string]) => bucketOf(after.resolve(name)) === bucket.name;
  const former = earlier.name === bucket.name ? owned : { ...owned, names: new Map([...owned.names].filter(isOwn)) };
  const isEdited = haveOtherShares(earlier, bucket);
  const isMinimal = movesFewestSlots(former.runs, present.runs, earlier, bucket) && !exchangesNames(former, present);
  const isLockCurrent = sameRuns(input.to.lock?.get(bucket.name)?.runs ?? [], present.runs);
  return isEdited && isLockCurrent && isMinimal ? present : former;
}

function sameRuns(a: Ownership['runs'], b: Ownership['runs']): boolean {
  return a.length === b.length && a.every(({ revision, to }, i) => revision === b[i]?.revision && to === b[i]?.to);
}

/** Whether a revision of an exact bucket both loses and gains names. */
function exchangesNames(former: Ownership, present: Ownership): boolean {
  const moved = [...former.names].filter(([name, revision]) => (present.names.get(name) ?? revision) !== revision);
  const givers = new Set(moved.map(([, revision]) => revision));
  return moved.some(([name]) => givers.has(present.names.get(name) ?? ''));
}

/** A name of the lock stays, because it may have proxies that this inventory does not show, for example in another cluster. */
function takesShare(name: string, owned: Ownership, { meshed, input }: Context): boolean {
  return meshed.has(name) || (owned.names.has(name) && input.forget !== true);
}

function nextBucket(bucket: Bucket, context: Context): NextBucket {
  const { input, after, listed, buckets } = context;
  const owned = firstOwners(bucket, context);
  const runs = handOver(owned.runs, bucket.shares);
  const remembered = bucket.mode === 'exact' ? owned.names : (input.to.lock?.get(bucket.name)?.names ?? new Map());
  const lost = [...remembered.keys()].filter((name) => bucket.mode === 'slots' || !listed.has(name));
  const unknown = lost.map((name) => `${bucket.name}: ${name}`);
  const kept = input.forget === true ? [] : lost;
  if (bucket.mode === 'slots')
    return {
      name: bucket.name,
      locked: { runs, names: new Map(kept.map((name) => [name, remembered.get(name) ?? ''])) },
      unknown,
    };
  const present = [...listed].filter((name) => buckets.get(name) === bucket.name && takesShare(name, owned, context));
  const names = new Map(
    [...present, ...kept].map((name) => [name, owned.names.get(name) ?? ownerOf(owned.runs, after.slotOf(name)) ?? '']),
  );
  return { name: bucket.name, locked: { runs, names: handOverNames(names, bucket, after.slotOf) }, unknown };
}
