// The time of a workload's last deploy, from facts about its owners. The pod's creation cannot be used, because the pod is always new. The creation
// of the Deployment alone cannot be used either, because then all old Deployments would move on the first day.
//
//   with a stamp      the later of the stamp and the time when it was written. So deploying an old build again, or `rollout undo` of a Deployment,
//                     counts as a deploy. `rollout restart` does not write a stamp, so it does not count
//                     The stamp of the pod's ReplicaSet counts too, because it can arrive before that of the Deployment
//   a stamp that is ahead of the clock counts as none
//   without a stamp   the newest creation among the workload and all its ReplicaSets or ControllerRevisions. All of them count, because
//                     `rollout undo` reuses an old one, while the one that it replaces is newer
//   CronJob           the last write of its spec, or else its creation. Its Jobs do not count, because they are always new
//   custom kinds      without ReplicaSets and ControllerRevisions: like a CronJob
//   other owners      when a reference to the owner was first seen
//   bare pod          now
import { isStampAhead } from '../../rollout/mutate/index.ts';
import type { OwnerKind, OwnerRecord, OwnerReference } from './owner.ts';

/** The known owners of one pod. */
export interface OwnerFacts {
  /** The known owners, from the pod's controller upwards. */
  readonly chain: readonly OwnerRecord[];
  /** The newest creation among the ReplicaSets and ControllerRevisions of the topmost known owner. */
  readonly newestRolloutMs?: number;
  readonly end: ChainEnd;
  /** A deploy can be missing, because a copy is behind; see `mayLackDeploy`. */
  readonly isBehind?: boolean;
}

/** The facts while the cache is not complete. */
export function unknownOwners(controller: OwnerReference | undefined): OwnerFacts {
  return { chain: [], end: controller === undefined ? { kind: 'top' } : { kind: 'missing', reference: controller } };
}

/** Why the chain ends. */
export type ChainEnd =
  /** The last of the chain has no controller; with an empty chain: the pod has none. */
  | { readonly kind: 'top' }
  /** The controller's kind is watched, but the cache does not contain it yet. */
  | { readonly kind: 'missing'; readonly reference: OwnerReference }
  /** The controller's kind is not watched. Its reference was first seen at `firstSeenMs`. */
  | { readonly kind: 'unwatched'; readonly reference: OwnerReference; readonly firstSeenMs: number };

export type LastDeploy =
  | { readonly kind: 'at'; readonly atMs: number; readonly by: Evidence }
  | { readonly kind: 'unknown'; readonly reference: OwnerReference };

export type Evidence = 'stamp' | 'stamp-written' | 'rollout' | 'spec-written' | 'created' | 'first-sight' | 'bare-pod';

/** The last deploy of the pod's workload, or the owner that is not known yet. */
export function lastDeploy(facts: OwnerFacts, nowMs: number): LastDeploy {
  const { chain, end } = facts;
  if (end.kind === 'missing') return { kind: 'unknown', reference: end.reference };
  const top = chain.at(-1);
  if (facts.isBehind === true && top !== undefined) return { kind: 'unknown', reference: top };
  const known = top === undefined ? [] : [deployOf(top, facts.newestRolloutMs, nowMs), ...copiedStamp(chain, nowMs)];
  if (end.kind === 'unwatched') return newest([...known, { kind: 'at', atMs: end.firstSeenMs, by: 'first-sight' }]);
  return newest(known.length > 0 ? known : [{ kind: 'at', atMs: nowMs, by: 'bare-pod' }]);
}

/** Whether a deploy can be missing, because the copy of a kind that would show it is behind. */
export function mayLackDeploy(facts: OwnerFacts, isBehind: (kind: OwnerKind) => boolean, nowMs: number): boolean {
  const [first, top] = [facts.chain[0], facts.chain.at(-1)];
  if (first === undefined || top === undefined) return false;
  if (validStamp(top, nowMs) !== undefined) return isBehind(top) && (isBehind(first) || !isLatestReplicaSet(facts));
  const rolloutKind = rolloutKindOf(first);
  return isBehind(top) || (rolloutKind !== undefined && isBehind(rolloutKind));
}

/** Whether the pod's ReplicaSet is the newest one of a Deployment, and has its stamp. The copy of ReplicaSets then shows each further deploy. */
function isLatestReplicaSet({ chain: [set, top, above], newestRolloutMs = 0 }: OwnerFacts): boolean {
  if (set === undefined || top?.kind !== 'Deployment' || above !== undefined) return false;
  return set.stamp?.atMs === top.stamp?.atMs && newestRolloutMs <= set.createdMs;
}

/** The kind of object that each roll-out creates, given the pod's direct owner. Jobs and ReplicationControllers have no roll-outs. */
function rolloutKindOf({ group, kind }: OwnerKind): OwnerKind | undefined {
  if (group === 'batch' || group === '') return undefined;
  return { group: 'apps', kind: kind === 'ReplicaSet' ? kind : 'ControllerRevision' };
}

function validStamp({ stamp }: OwnerRecord, nowMs: number): OwnerRecord['stamp'] {
  return stamp === undefined || isStampAhead(stamp.atMs, nowMs) ? undefined : stamp;
}

/** Age in milliseconds. A deploy in the future, from a clock that is fast, has age 0. */
export function ageMs(deploy: { readonly atMs: number }, nowMs: number): number {
  return Math.max(0, nowMs - deploy.atMs);
}

type Known = Extract<LastDeploy, { kind: 'at' }>;

function deployOf(top: OwnerRecord, newestRolloutMs: number | undefined, nowMs: number): Known {
  const stamp = validStamp(top, nowMs);
  if (stamp !== undefined) {
    const { atMs, writtenMs = atMs } = stamp;
    return writtenMs > atMs ? { kind: 'at', atMs: writtenMs, by: 'stamp-written' } : { kind: 'at', atMs, by: 'stamp' };
  }
  const created: Known = { kind: 'at', atMs: top.createdMs, by: 'created' };
  if (newestRolloutMs !== undefined) return newest([created, { kind: 'at', atMs: newestRolloutMs, by: 'rollout' }]);
  if (agesBySpec(top) && top.specWrittenMs !== undefined)
    return { kind: 'at', atMs: top.specWrittenMs, by: 'spec-written' };
  return created;
}

/**
 * A Deployment's controller copies the stamp to the ReplicaSet, whose watch can be ahead of that of Deployments. The time of that write
 * is not used, because scaling changes it.
 */
function copiedStamp([first, second]: readonly OwnerRecord[], nowMs: number): readonly Known[] {
  const stamp = first !== undefined && second?.kind === 'Deployment' ? validStamp(first, nowMs) : undefined;
  return stamp === undefined ? [] : [{ kind: 'at', atMs: stamp.atMs, by: 'stamp' }];
}

/** Built-in kinds whose roll-outs create objects, or whose template is immutable. Scaling them also writes their spec, so that is not a deploy. */
const agesByCreation: ReadonlySet<string> = new Set([
  'ReplicaSet',
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'Job',
  'ReplicationController',
]);

function agesBySpec({ group, kind }: OwnerRecord): boolean {
  const builtIn = group === 'apps' || group === 'batch' || group === '';
  return !(builtIn && agesByCreation.has(kind));
}

function newest(deploys: readonly Known[]): Known {
  return deploys.reduce((best, each) => (each.atMs > best.atMs ? each : best));
}
