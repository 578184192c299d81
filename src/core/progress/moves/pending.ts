// The pods that the mover still has to move.
import type { Fleet } from '../../rollout/fleet/index.ts';
import { workloadKey } from '../../rollout/inventory/index.ts';
import { isLowerVersion } from '../../rollout/plan/index.ts';
import { hasUnfinishedCall, leftRevision, startKey } from '../../sidecar/handover/index.ts';
import { injectionStatusKey, moverKey, replacedKey, topControllers } from '../../workload/index.ts';
import { plannedRevision } from '../replace/index.ts';
import type { Replicas } from './pod-index.ts';
import { type Route, routeOf } from './route.ts';

interface Target {
  readonly revision: string;
  readonly bucket: string;
  readonly isHeld: boolean;
}

export interface MoveRules {
  readonly fleet: Fleet;
  /** Undefined: the pods of the namespace stay as they are. */
  readonly targetOf: (namespace: string) => Target | undefined;
  readonly isPaused: boolean;
}

/** From the most urgent to the least. `bridged`: the pod has its revision, but only through a second proxy. `crashed`: that proxy has ended. */
export const reasons = ['crashed', 'interrupted', 'held', 'rollback', 'upgrade', 'bridged'] as const;

/** Pods of one workload that move in the same way. `kind`, `name` and `uid` are the workload's. */
export interface Pending extends Route {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
  readonly uid?: string | undefined;
  /** The controller of the pods' ReplicaSet is not known yet. The pods wait, because that workload may be stopped. */
  readonly isOwnerUnread?: true;
  /** Names by uid. It is empty while a workload replaces a pod (`Vacancies`). */
  readonly pods: ReadonlyMap<string, string>;
  readonly reason: (typeof reasons)[number];
  /** The pod is in the middle of a move, but a hold or a rollback now wants another revision. */
  readonly isRecalled?: true;
  readonly isHeld?: true;
  /** A try to continue the interrupted move has not finished it, for example because the pod's node is down. */
  readonly isStalled?: true;
  /** No proxy serves the pod, because its bridge has ended. Its move may also be interrupted. */
  readonly hasCrashed?: true;
  /** The revision that the label of the namespace gives new pods, as far as is known. */
  readonly labelled?: string | undefined;
}

export interface Move extends Pending {
  readonly pod: { readonly uid: string; readonly name: string };
  readonly beganMs: number;
}

const controllerOf = topControllers([]);

/**
 * Pods of a Deployment are listed with their ReplicaSet, which the caller has to replace.
 * @param crashed the uids of pods whose bridge has crashed
 */
export function pendingPods(
  groups: Iterable<Replicas>,
  rules: MoveRules,
  tags?: Tags,
  crashed?: Uids,
): readonly Pending[] {
  const pending: Pending[] = [];
  for (const group of splitCrashed(groups, crashed)) {
    const { metadata, names } = group;
    const target = withoutTag(rules.targetOf(metadata.namespace), tags);
    const reason = reasonOf(group, target, rules.fleet);
    if (reason === undefined) continue;
    const more = { ...routeOf(group, target, reason, rules.fleet), ...urgencyOf(reason, group, target, rules) };
    // A pod without an owner is a workload of its own.
    const parts = metadata.ownerReferences?.length === 0 ? Array.from(names, (pod) => new Map([pod])) : [names];
    for (const pods of parts) {
      const [[podUid, podName] = ['', '']] = pods;
      const controller = controllerOf({ metadata: { name: podName, ...metadata } });
      const { kind, name = '', uid = kind === 'Pod' ? podUid : undefined } = controller;
      pending.push({ namespace: metadata.namespace, kind, name, uid, pods, reason, ...more });
    }
  }
  return pending;
}

type Uids = ReadonlySet<string>;

interface Group extends Replicas {
  readonly hasCrashed?: boolean;
}

function* splitCrashed(groups: Iterable<Replicas>, crashed: Uids = new Set()): Iterable<Group> {
  for (const group of groups) {
    if (crashed.size === 0 || group.metadata.annotations?.[moverKey] === undefined) yield group;
    else
      for (const [hasCrashed, names] of Map.groupBy(group.names, ([uid]) => crashed.has(uid)))
        yield { ...group, names: new Map(names), hasCrashed };
  }
}

/** The revision of each revision tag. */
type Tags = ReadonlyMap<string | undefined, string>;

export function withoutTag(target: Target | undefined, tags: Tags | undefined): Target | undefined {
  const revision = target && tags?.get(target.revision);
  return target === undefined || revision === undefined ? target : { ...target, revision };
}

function reasonOf(
  { metadata, revision, hasCrashed }: Group,
  target: Target | undefined,
  fleet: Fleet,
): Pending['reason'] | undefined {
  const { annotations = {}, deletionTimestamp } = metadata;
  // No injector has added the proxies of ztunnel and of istiod's gateways.
  if (deletionTimestamp !== undefined || annotations[injectionStatusKey] === undefined) return undefined;
  if (annotations[moverKey] === 'moving' || annotations[replacedKey] !== undefined) return 'interrupted';
  if (hasCrashed === true) return 'crashed';
  if (target === undefined) return undefined;
  if (target.revision !== revision) return reasonToLeave(revision, target, fleet);
  return reasonToTakeOver(metadata, target, fleet) ?? (isBridged(metadata) ? 'bridged' : undefined);
}

/** `fairway move` changes the label first. So a pod that it has not finished may still have the proxy that it must leave. */
function reasonToTakeOver(metadata: Replicas['metadata'], target: Target, fleet: Fleet): Pending['reason'] | undefined {
  const left = leftRevision({ metadata });
  const reason = left === undefined || left === target.revision ? undefined : reasonToLeave(left, target, fleet);
  return reason === 'upgrade' ? undefined : reason;
}

function urgencyOf(
  reason: Pending['reason'],
  group: Group,
  target: Target | undefined,
  rules: MoveRules,
): Pick<Pending, 'isRecalled' | 'isHeld' | 'hasCrashed'> {
  return {
    // A pod without a proxy first gets an image that its node has already.
    ...(reason === 'interrupted' && mustLeave(group, target, rules) && { isRecalled: true }),
    ...(target?.isHeld && { isHeld: true }),
    ...(group.hasCrashed && { hasCrashed: true }),
  };
}

function mustLeave(group: Group, target: Target | undefined, { fleet, isPaused }: MoveRules): boolean {
  const revision = plannedRevision(group.metadata) ?? group.revision;
  if (target === undefined || target.revision === revision || isPaused || fleet.mover.pace === 'off') return false;
  return reasonToLeave(revision, target, fleet) !== 'upgrade';
}

function reasonToLeave(revision: string, target: Target, fleet: Fleet): Pending['reason'] {
  if (target.isHeld) return 'held';
  return fleet.mover.pace === 0 && isLowerVersion(target.revision, revision, fleet) ? 'rollback' : 'upgrade';
}

/** While a bridge may still start, nothing shows how long ago `fairway move` began. The pod's own proxy serves then. */
function isBridged(metadata: Replicas['metadata']): boolean {
  const { annotations = {} } = metadata;
  return (
    annotations[moverKey] !== undefined || (hasUnfinishedCall({ metadata }) && annotations[startKey] === undefined)
  );
}

/** Urgent pods wait neither for their turn nor for a window. */
export function isUrgent({ reason }: Pick<Pending, 'reason'>): boolean {
  return reason !== 'upgrade' && reason !== 'bridged';
}

/** The running moves that have to stop, so that the next pass takes their pods to the revision of a hold or a rollback. */
export function recalledMoves(
  { running }: { readonly running: readonly Move[] },
  pending: readonly Pending[],
): readonly Move[] {
  const recalled = pending.filter(({ isRecalled }) => isRecalled);
  return running.filter(({ pod, to }) => recalled.some((each) => each.to !== to && each.pods.has(pod.uid)));
}

/** A stop concerns one workload and one revision. */
export function stopKey(stop: Pick<Pending, 'namespace' | 'kind' | 'name' | 'to'>): string {
  return `${workloadKey(stop)} ${stop.to}`;
}
