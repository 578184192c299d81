// An in-memory index of the owners of a cluster's pods, and of the newest roll-out of each workload. The caller adds what it watches. 150,000
// ReplicaSets need about 50 MB.
import type { ChainEnd, OwnerFacts } from './deploy-age.ts';
import type { OwnerKind, OwnerRecord, OwnerReference } from './owner.ts';
import { type PackedOwner, packOwner, unpackOwner } from './packed-owner.ts';
import { selectingKeys } from './selection.ts';

export interface OwnerIndex {
  /** Marks a kind as watched: an unknown owner of this kind is then `missing` instead of `unwatched`. */
  watch(kind: OwnerKind): void;
  /** Undoes `watch`, and removes the owners of that kind. */
  unwatch(kind: OwnerKind): void;
  /** Adds or replaces by uid. Returns false if the index has this record already. */
  put(record: OwnerRecord): boolean;
  readonly get: (uid: string) => OwnerRecord | undefined;
  /** The uids of the ReplicaSets or ControllerRevisions that are older than this owner of theirs. Their selectors can differ from its own. */
  adoptedBy(uid: string): readonly string[];
  remove(uid: string): void;
  /** `firstSeenMs` is called only for an owner whose kind is not watched. */
  ownersOf(controller: OwnerReference | undefined, firstSeenMs: (reference: OwnerReference) => number): OwnerFacts;
  /** The owners that select their pods by the revision label. */
  readonly selecting: () => Iterable<OwnerRecord>;
  /** See `Selectors`. */
  readonly hasWorkload: (key: string) => boolean;
  readonly size: number;
}

/** Real chains are short (Job, CronJob, an operator's kind). The limit ends a cycle of forged references. */
const longestChain = 8;

/** Kinds of which every roll-out creates one object. Its creation is the time of a deploy of the owner. */
const rolloutKinds: ReadonlySet<string> = new Set(['apps/ReplicaSet', 'apps/ControllerRevision']);

/** The objects that roll-outs of one workload created, in no order. */
interface Rollouts {
  readonly uids: string[];
  readonly createdMs: number[];
}

/** An empty index. */
export function ownerIndex(watched: readonly OwnerKind[]): OwnerIndex {
  const kinds = new Set(watched.map(kindKey));
  const byUid = new Map<string, PackedOwner>();
  const selecting = new Map<string, OwnerRecord>();
  const rollouts = new Map<string, Rollouts>();
  const workloads = new Map<string, number>();

  const get = (uid: string): OwnerRecord | undefined => {
    const packed = byUid.get(uid);
    return packed === undefined ? undefined : unpackOwner(uid, packed);
  };
  const remove = (uid: string): void => {
    const record = get(uid);
    if (record === undefined) return;
    byUid.delete(uid);
    selecting.delete(uid);
    forgetRollout(rollouts, record);
    countWorkload(workloads, record, -1);
  };
  return {
    watch: (kind) => void kinds.add(kindKey(kind)),
    unwatch: (kind) => {
      kinds.delete(kindKey(kind));
      for (const [uid, packed] of byUid) if (kindKey(unpackOwner(uid, packed)) === kindKey(kind)) remove(uid);
    },
    put: (record) => {
      const packed = packOwner(record);
      // Most updates of an object do not change its record.
      if (byUid.get(record.uid) === packed) return false;
      remove(record.uid);
      byUid.set(record.uid, packed);
      if (record.selectsRevision === true) selecting.set(record.uid, record);
      noteRollout(rollouts, record);
      countWorkload(workloads, record, 1);
      return true;
    },
    get,
    adoptedBy: (uid) => olderThan(get(uid), rollouts),
    remove,
    ownersOf: (controller, firstSeenMs) => {
      const { chain, last } = climb(get, controller);
      const newest = newestRollout(rollouts.get(rolloutsKey(chain[0], chain.at(-1))));
      const end = chainEnd(last, kinds, firstSeenMs);
      return newest === undefined ? { chain, end } : { chain, newestRolloutMs: newest, end };
    },
    selecting: () => selecting.values(),
    hasWorkload: (key) => workloads.has(key),
    get size() {
      return byUid.size;
    },
  };
}

function climb(
  get: OwnerIndex['get'],
  from: OwnerReference | undefined,
): { chain: OwnerRecord[]; last: OwnerReference | undefined } {
  const chain: OwnerRecord[] = [];
  let last = from;
  while (last !== undefined && chain.length < longestChain) {
    const record = get(last.uid);
    if (record === undefined) break;
    chain.push(record);
    last = record.controller;
  }
  return { chain, last };
}

function chainEnd(
  last: OwnerReference | undefined,
  kinds: ReadonlySet<string>,
  firstSeenMs: (reference: OwnerReference) => number,
): ChainEnd {
  if (last === undefined) return { kind: 'top' };
  if (kinds.has(kindKey(last))) return { kind: 'missing', reference: last };
  return { kind: 'unwatched', reference: last, firstSeenMs: firstSeenMs(last) };
}

/** With the namespace, because a tenant can write any uid into an owner reference. */
function rolloutsKey(place: OwnerRecord | undefined, owner: OwnerReference | undefined): string {
  return [place?.namespace, owner?.uid].join('/');
}

function noteRollout(rollouts: Map<string, Rollouts>, record: OwnerRecord): void {
  if (record.controller === undefined || !rolloutKinds.has(kindKey(record))) return;
  const siblings = rollouts.get(rolloutsKey(record, record.controller)) ?? { uids: [], createdMs: [] };
  siblings.uids.push(record.uid);
  siblings.createdMs.push(record.createdMs);
  rollouts.set(rolloutsKey(record, record.controller), siblings);
}

function forgetRollout(rollouts: Map<string, Rollouts>, record: OwnerRecord): void {
  const key = rolloutsKey(record, record.controller);
  const siblings = rollouts.get(key);
  const at = siblings?.uids.indexOf(record.uid) ?? -1;
  if (siblings === undefined || at < 0) return;
  siblings.uids.splice(at, 1);
  siblings.createdMs.splice(at, 1);
  if (siblings.uids.length === 0) rollouts.delete(key);
}

/** Counts the records that show the selector of a workload's next ReplicaSet: a Deployment, or a ReplicaSet of another kind. */
function countWorkload(counts: Map<string, number>, record: OwnerRecord, change: 1 | -1): void {
  const { kind, controller } = record;
  const isOfOtherKind = kind === 'ReplicaSet' && controller !== undefined && controller.kind !== 'Deployment';
  if (kind !== 'Deployment' && !isOfOtherKind) return;
  for (const key of selectingKeys(record).slice(1)) {
    const count = (counts.get(key) ?? 0) + change;
    if (count > 0) counts.set(key, count);
    else counts.delete(key);
  }
}

function olderThan(owner: OwnerRecord | undefined, rollouts: ReadonlyMap<string, Rollouts>): readonly string[] {
  const siblings = rollouts.get(rolloutsKey(owner, owner));
  if (owner === undefined || siblings === undefined) return [];
  return siblings.uids.filter((_, at) => (siblings.createdMs[at] ?? owner.createdMs) < owner.createdMs);
}

function newestRollout(siblings: Rollouts | undefined): number | undefined {
  return siblings === undefined ? undefined : Math.max(...siblings.createdMs);
}

function kindKey({ group, kind }: OwnerKind): string {
  return `${group}/${kind}`;
}
