// Why a workload needs help, and what to do. The first reason that applies counts:
//
//   its namespace is held on another revision       held, or the mover's stop on the way there
//   a move has failed, whatever its pods record     move-failed
//   it has its own proxy                            own-proxy
//   the label of its namespace names another one    namespace-label
//   it is stuck, and the mover has no way for it    the reason of `plan`
//   the mover has stopped it or its revision        move-refused, revision-stopped
//   a running mover has a way for it                none
//   it is stuck                                     the reason of `plan`
//   its roll-out fails                              failing-rollout
import { type Hold, releaseCommand } from '../rollout/hold/index.ts';
import { labelledRevision, workloadKey } from '../rollout/inventory/index.ts';
import { isMovable, unreachedHint } from '../rollout/reach/index.ts';
import { formatRfc3339 } from '../std/rfc3339.ts';
import { shellFlag } from '../std/shell-flag.ts';
import {
  defaultRevision,
  labelGatewaysArguments,
  losingNamespace,
  overridingLabelHint,
  relabelCommand,
  reselectHint,
  revisionKey,
  withoutOverriding,
} from '../workload/index.ts';
import { type ClusterState, effectiveHolds, moverCondition } from './cluster-state.ts';
import { failureRemedy, isFailure, type Stop, stoppedRevisions } from './mover-state.ts';
import type { Straggler } from './schema.ts';
import { type Counted, isBack, isBehind } from './workloads.ts';

type Reason = Pick<Straggler, 'because' | 'message' | 'remedy'>;

/** The function returns undefined for a workload that has moved, or that moves without help. */
export function reasonFinder(cluster: ClusterState, nowMs: number): (workload: Counted) => Reason | undefined {
  const holds = effectiveHolds(cluster);
  const stops = (cluster.mover?.stops ?? []).filter((stop) => cluster.fleet.mover.pace !== 'off' || isFailure(stop));
  const [stopOf, failureOf] = [stopFinder(stops), stopFinder(stops.filter(isFailure))];
  const obstacleOf = obstacleFinder(cluster, stops, moverCondition(cluster, nowMs) === 'running');
  return (workload) => {
    const { namespace, to } = workload.remaining;
    const hold = holds.get(namespace);
    if (hold !== undefined && hold.revision !== to)
      return stopOf(workload, hold.revision) ?? held(hold, workload, cluster);
    if (workload.isMachines) return undefined;
    return failureOf(workload, to) ?? (isBehind(workload) ? obstacleOf(workload, hold) : undefined);
  };
}

/** For pods that are behind. A stopped revision stops neither holds nor rollbacks. */
function obstacleFinder(cluster: ClusterState, stops: readonly Stop[], isRunning: boolean) {
  const { mover } = cluster.fleet;
  const [stopOf, stopped, isKept] = [stopFinder(stops), stoppedRevisions(stops), keptTest(cluster)];
  return (workload: Counted, hold: Hold | undefined): Reason | undefined => {
    const { remaining, stuck } = workload;
    if (stuck === 'own-proxy') return ownReason(workload);
    if (isKept(workload)) return { because: 'namespace-label', remedy: labelRemedy(workload, cluster) };
    const stop = stopOf(workload, remaining.to);
    if (!isMovable(mover, workload)) return stuck === undefined && stop !== undefined ? stop : ownReason(workload);
    if (stop !== undefined) return stop;
    const isUrgent = hold !== undefined || (mover.pace === 0 && isBack(workload));
    if (!isUrgent && stopped.includes(remaining.to)) return revisionStopped;
    return isRunning ? undefined : ownReason(workload);
  };
}

const revisionStopped: Reason = {
  because: 'revision-stopped',
  remedy: `see the workloads with move-failed: ${failureRemedy}`,
};

function stopFinder(stops: readonly Stop[]): (workload: Counted, to: string) => Reason | undefined {
  const byWorkload = Map.groupBy(stops, workloadKey);
  return ({ remaining }, to) => {
    const stop = byWorkload.get(workloadKey(remaining))?.find((each) => each.to === to);
    return stop && { because: stop.because, message: stop.message, remedy: stop.remedy };
  };
}

/** Whether the label of the namespace gives new pods another revision than rollouts.yml. */
function keptTest({ inventory: { namespaces, revisions } }: ClusterState): (workload: Counted) => boolean {
  const named = new Map(namespaces.map((each) => [each.name, labelledRevision(each, revisions)]));
  return ({ injected, remaining: { namespace, to } }) =>
    named.get(namespace) !== undefined && ((injected ?? named.get(namespace)) !== to || !revisions.has(to));
}

function ownReason({ stuck, activity: { failure } }: Counted): Reason | undefined {
  if (stuck !== undefined) return { because: stuck, remedy: unreachedHint(stuck) };
  return failure && { because: 'failing-rollout', ...failure };
}

function held(
  { namespace, revision, untilMs, because }: Hold,
  { size, remaining, isMachines }: Counted,
  cluster: ClusterState,
): Reason {
  const hasArrived = remaining.pods === size && remaining.from.every((each) => each === revision);
  const notes = `${because === '' ? '' : ` (${because})`}${hasArrived ? '' : `, but not all ${isMachines ? 'VMs' : 'pods'} are there yet`}`;
  return {
    because: 'held',
    message: `on ${revision} until ${formatRfc3339(untilMs)}${notes}`,
    remedy: `wait, or run: ${releaseCommand(namespace)}${contextFlag(cluster)}`,
  };
}

/** The label changes only to a revision that is installed: without an injector, new pods have no sidecar. */
function labelRemedy({ remaining: { namespace, to } }: Counted, cluster: ClusterState): string {
  const { inventory, selections = [], namespaceLabels, unlabelledGateways = [] } = cluster;
  if (!inventory.revisions.has(to)) return overridingLabelHint;
  const before = namespaceLabels?.get(namespace) ?? {};
  const selecting = losingNamespace(selections, { before, after: { ...withoutOverriding(before), [revisionKey]: to } });
  if (selecting.length > 0) return reselectHint(selecting);
  // Such a Gateway would change its istiod at once, together with the namespace.
  const gateways = unlabelledGateways.filter((key) => key.startsWith(`${namespace}/`));
  const current = `${revisionKey}=${before[revisionKey] ?? defaultRevision}`;
  if (gateways.length > 0)
    return `kubectl ${labelGatewaysArguments(namespace, gateways, current)}${contextFlag(cluster)}`;
  return `${relabelCommand(namespace, to, namespaceLabels?.get(namespace))}${contextFlag(cluster)}`;
}

function contextFlag({ name }: ClusterState): string {
  return shellFlag('context', name);
}
