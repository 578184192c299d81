// Why a workload needs help, and what to do. The first reason that applies counts:
//
//   its namespace is held on another revision       held, or the mover's stop on the way there
//   the label of its namespace names another one    namespace-label
//   it is stuck, and the mover has no way for it    the reason of `plan`
//   the mover has stopped it or its revision        move-failed, move-refused, revision-stopped
//   a running mover has a way for it                none
//   it is stuck                                     the reason of `plan`
//   its roll-out fails                              failing-rollout
import type { Hold } from '../rollout/hold/index.ts';
import { labelledRevision, workloadKey } from '../rollout/inventory/index.ts';
import { isMovable, unreachedHint } from '../rollout/reach/index.ts';
import { formatRfc3339 } from '../std/rfc3339.ts';
import {
  losingNamespace,
  overridingLabel,
  overridingLabelHint,
  relabelCommand,
  reselectHint,
  revisionKey,
  withoutOverriding,
} from '../workload/index.ts';
import { type ClusterState, moverCondition } from './cluster-state.ts';
import { type Stop, stoppedRevisions } from './mover-state.ts';
import type { Straggler } from './schema.ts';
import { type Counted, isBehind } from './workloads.ts';

type Reason = Pick<Straggler, 'because' | 'message' | 'remedy'>;

/** The function returns undefined for a workload that has moved, or that moves without help. */
export function reasonFinder(cluster: ClusterState, nowMs: number): (workload: Counted) => Reason | undefined {
  const { mover } = cluster.fleet;
  const condition = moverCondition(cluster, nowMs);
  const stops = condition === undefined ? [] : (cluster.mover?.stops ?? []);
  const [stopOf, stopped, isKept] = [stopFinder(stops), stoppedRevisions(stops), keptTest(cluster)];
  const ofBehind = (workload: Counted): Reason | undefined => {
    const { remaining, stuck } = workload;
    if (isKept(workload)) return { because: 'namespace-label', remedy: labelRemedy(workload, cluster) };
    const stop = stopOf(workload, remaining.to);
    if (!isMovable(mover, workload)) return stuck === undefined && stop !== undefined ? stop : ownReason(workload);
    if (stop !== undefined) return stop;
    if (stopped.includes(remaining.to)) return revisionStopped;
    return condition === 'running' ? undefined : ownReason(workload);
  };
  return (workload) => {
    if (workload.isMachines) return undefined;
    const hold = cluster.holds?.get(workload.remaining.namespace);
    if (hold !== undefined && hold.revision !== workload.remaining.to)
      return stopOf(workload, hold.revision) ?? held(hold, workload, cluster);
    return isBehind(workload) ? ofBehind(workload) : undefined;
  };
}

const revisionStopped: Reason = {
  because: 'revision-stopped',
  remedy: 'repair the workloads with move-failed, then set spec.paused of the Mesh to true and back to false',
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
  const labelled = namespaces.filter(({ labels }) => overridingLabel(Object.fromEntries(labels)) !== undefined);
  const named = new Map(labelled.map((each) => [each.name, labelledRevision(each, revisions)]));
  return ({ injected, remaining: { namespace, to } }) =>
    named.has(namespace) && ((injected ?? named.get(namespace)) !== to || !revisions.has(to));
}

function ownReason({ stuck, activity: { failure } }: Counted): Reason | undefined {
  if (stuck !== undefined) return { because: stuck, remedy: unreachedHint(stuck) };
  return failure && { because: 'failing-rollout', ...failure };
}

function held(
  { namespace, revision, untilMs, because }: Hold,
  { size, remaining }: Counted,
  cluster: ClusterState,
): Reason {
  const hasArrived = remaining.pods === size && remaining.from.every((each) => each === revision);
  const notes = `${because === '' ? '' : ` (${because})`}${hasArrived ? '' : ', but not all pods are there yet'}`;
  return {
    because: 'held',
    message: `on ${revision} until ${formatRfc3339(untilMs)}${notes}`,
    remedy: `wait, or run: fairway hold release -n ${namespace}${contextFlag(cluster)}`,
  };
}

/** The label changes only to a revision that is installed: without an injector, new pods have no sidecar. */
function labelRemedy({ remaining: { namespace, to } }: Counted, cluster: ClusterState): string {
  const { inventory, selections = [], namespaceLabels } = cluster;
  if (!inventory.revisions.has(to)) return overridingLabelHint;
  const before = namespaceLabels?.get(namespace) ?? {};
  const selecting = losingNamespace(selections, { before, after: { ...withoutOverriding(before), [revisionKey]: to } });
  if (selecting.length > 0) return reselectHint(selecting);
  return `${relabelCommand(namespace, to, namespaceLabels?.get(namespace))}${contextFlag(cluster)}`;
}

function contextFlag({ name }: ClusterState): string {
  return name === '' ? '' : ` --context ${name}`;
}
