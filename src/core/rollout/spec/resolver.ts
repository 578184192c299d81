// Resolves the revision of a namespace from its name: the longest pattern that matches selects the bucket, and the owner of the slot is the
// revision (docs/explanation/slots.md). Every program uses this function.

import { createMatcher, type Pattern } from '../../formats/pattern/index.ts';
import { compareCodePoints } from '../../std/order.ts';
import { controlPlaneNamespace, systemNamespaces } from '../../workload/index.ts';
import type { Fleet } from '../fleet/index.ts';
import { handOver, layOut, ownerOf, quotaOf, type Run } from './hand-over.ts';
import type { Lock, LockBucket } from './lock.ts';
import type { Bucket, Rollouts } from './rollouts.ts';
import { type SlotOf, slotCount, slots } from './slot.ts';

export type Assignment = Assigned | Outside | Tie;

export interface Assigned {
  readonly kind: 'assigned';
  readonly namespace: string;
  readonly revision: string;
  /** The bucket's name: its pattern, or the default's name. */
  readonly bucket: string;
  readonly slot: number;
  /** `pinned`: the pattern is this name. `only`: the bucket has one revision. `slot`: it owns the slot. `name`: the lock of an exact bucket keeps the name. */
  readonly reason: 'pinned' | 'only' | 'slot' | 'name';
  /** Whether the bucket is in the lock. */
  readonly remembered: boolean;
}

/** A namespace that is not in the mesh. */
export interface Outside {
  readonly kind: 'outside';
  readonly namespace: string;
  readonly reason: 'system-namespace' | 'excluded';
  /** The pattern of fairway.yml's `exclude`, or the name itself. */
  readonly pattern: string;
}

/** Patterns of equal length match, so this namespace has no revision. */
export interface Tie {
  readonly kind: 'tie';
  readonly namespace: string;
  readonly buckets: readonly string[];
}

export interface ResolverInput {
  readonly rollouts: Rollouts;
  readonly lock?: Lock | undefined;
  readonly fleet?: Fleet | undefined;
  /** Shares hashes between resolvers with the same salt. */
  readonly slotOf?: SlotOf;
}

export interface Resolver {
  readonly resolve: (namespace: string) => Assignment;
  /** The same without matching, for a namespace whose bucket is known. */
  readonly resolveIn: (namespace: string, bucket: Bucket) => Assignment;
  /** Every bucket whose pattern matches, the longest pattern first, without the default bucket. */
  readonly matching: (namespace: string) => readonly Bucket[];
  readonly ownership: (bucket: Bucket) => Ownership;
  readonly slotOf: SlotOf;
}

/** The owners of a bucket's slots, and in an exact bucket the revisions of its names. */
export interface Ownership {
  readonly runs: readonly Run[];
  readonly names: ReadonlyMap<string, string>;
  readonly remembered: boolean;
}

type Patterned = Bucket & { readonly pattern: Pattern };

/** Only its own name matches the control plane's namespace. */
const canMatch = ({ pattern }: Patterned, namespace: string): boolean =>
  pattern.literal || namespace !== controlPlaneNamespace;

export function createResolver({ rollouts, lock, fleet, slotOf = slots(fleet?.salt ?? '') }: ResolverInput): Resolver {
  const matcher = createMatcher(rollouts.buckets.filter((bucket): bucket is Patterned => bucket.pattern !== undefined));
  const owners = new Map<Bucket, Ownership>();
  const ownership = (bucket: Bucket): Ownership => {
    const known = owners.get(bucket) ?? ownershipOf(bucket, lock?.get(bucket.name), slotOf);
    owners.set(bucket, known);
    return known;
  };
  const matching = (namespace: string) => matcher.all(namespace).filter((each) => canMatch(each, namespace));
  const resolve = (namespace: string): Assignment => {
    const longest = namespace === controlPlaneNamespace ? matching(namespace) : matcher.longest(namespace);
    const first = longest[0];
    const out = outside(namespace, fleet?.exclude ?? [], first?.pattern.literal);
    if (out !== undefined) return out;
    if (longest.length > 1) return { kind: 'tie', namespace, buckets: longest.map(({ name }) => name).sort() };
    const bucket = first ?? rollouts.defaultBucket;
    return assign(namespace, bucket, ownership(bucket), slotOf(namespace));
  };
  const resolveIn = (namespace: string, bucket: Bucket): Assignment =>
    outside(namespace, fleet?.exclude ?? [], bucket.pattern?.literal) ??
    assign(namespace, bucket, ownership(bucket), slotOf(namespace));
  return { resolve, resolveIn, matching, ownership, slotOf };
}

/** The control plane's namespace has a revision only if a pattern is its name (`isNamed`): patterns such as `.*` mean applications. */
export function outside(namespace: string, exclude: readonly Pattern[], isNamed = false): Outside | undefined {
  if (systemNamespaces.has(namespace) && !(isNamed && namespace === controlPlaneNamespace))
    return { kind: 'outside', namespace, reason: 'system-namespace', pattern: namespace };
  const pattern = exclude.find(({ matches }) => matches(namespace));
  return pattern === undefined ? undefined : { kind: 'outside', namespace, reason: 'excluded', pattern: pattern.text };
}

function assign(namespace: string, bucket: Bucket, owned: Ownership, slot: number): Assigned {
  const kept = owned.names.get(namespace);
  const revision = kept ?? ownerOf(owned.runs, slot) ?? '';
  const single = owned.runs.length === 1;
  const reason =
    kept !== undefined && !single ? 'name' : !single ? 'slot' : bucket.pattern?.literal === true ? 'pinned' : 'only';
  return { kind: 'assigned', namespace, revision, bucket: bucket.name, slot, reason, remembered: owned.remembered };
}

/** The lock may be older than rollouts.yml, so its slots are handed over to the current shares. */
function ownershipOf(bucket: Bucket, lock: LockBucket | undefined, slotOf: SlotOf): Ownership {
  const runs = lock === undefined ? layOut(bucket.shares) : handOver(lock.runs, bucket.shares);
  const names = bucket.mode === 'exact' && lock !== undefined ? handOverNames(lock.names, bucket, slotOf) : new Map();
  return { runs, names, remembered: lock !== undefined };
}

/** The names of an exact bucket with their revisions, after a hand-over to the bucket's shares. */
export function handOverNames(
  names: ReadonlyMap<string, string>,
  bucket: Bucket,
  slotOf: SlotOf,
): ReadonlyMap<string, string> {
  const ranked = [...names.keys()].sort((a, b) => slotOf(a) - slotOf(b) || compareCodePoints(a, b));
  const runs = ranked.map((name, unit) => ({ revision: names.get(name) ?? '', from: unit, to: unit + 1 }));
  const after = handOver(runs, quotaOf(bucket.shares, ranked.length, slotCount));
  return new Map(
    after.flatMap(({ revision, from, to }) => ranked.slice(from, to).map((name) => [name, revision] as const)),
  );
}
