// Why a workload needs help, and what to do. The first reason that applies counts:
//
//   its namespace is held on another revision       held, or the mover's stop on the way there
//   the mover reports its virtual machines          machine-stuck
//   a move has failed, whatever its pods record     move-failed
//   `fairway move` has not finished a pod           move-unfinished
//   it has its own proxy                            own-proxy
//   the label of its namespace names another one    namespace-label, also after its pods have moved
//   its next revision rejects it or has no routes   template-rejected, gateway-revision
//   it is stuck, and the mover has no way for it    the reason of `plan`
//   the mover has stopped it or its revision        move-refused, revision-stopped
//   a running mover has a way for it                none
//   it is stuck                                     the reason of `plan`
//   its roll-out fails                              failing-rollout
//   a pod cannot pull its proxy                     proxy-image-missing
//   a pod's proxy fails to start                    proxy-failing
//   the mover has left a pod on a bridge            move-unfinished
import { type Hold, releaseCommand } from '../rollout/hold/index.ts';
import { isInstalled, labelledRevision, workloadKey } from '../rollout/inventory/index.ts';
import { isMovable, unreachedHint } from '../rollout/reach/index.ts';
import { unfinishedCallHint } from '../sidecar/handover/index.ts';
import { formatRfc3339 } from '../std/rfc3339.ts';
import { shellFlag } from '../std/shell-flag.ts';
import { type ClusterState, effectiveHolds, moverCondition } from './cluster-state.ts';
import { keptBackReason } from './kept-back.ts';
import { isLabelCommand, labelRemedyFinder } from './label-remedy.ts';
import { endsWithMove, failureCounter, failureRemedy, isFailure, type Stop } from './mover-state.ts';
import type { Straggler } from './schema.ts';
import { stuckGroupFinder } from './stuck-groups.ts';
import { type Counted, isBack, isBehind } from './workloads.ts';

type Reason = Pick<Straggler, 'because' | 'message' | 'remedy'>;

/** The function returns undefined for a workload that has moved, or that moves without help. */
export function reasonFinder(cluster: ClusterState, nowMs: number): (workload: Counted) => Reason | undefined {
  const holds = effectiveHolds(cluster);
  const stops = (cluster.mover?.stops ?? []).filter((stop) => cluster.fleet.mover.pace !== 'off' || isFailure(stop));
  const lasting = stops.filter((stop) => !endsWithMove(stop));
  const [stopOf, lastingStopOf] = [stopFinder(cluster, stops), stopFinder(cluster, lasting)];
  const [labelReasonOf, stuckOf, namedOf] = [
    labelReasonFinder(cluster),
    stuckGroupFinder(cluster),
    namedFinder(cluster),
  ];
  const troubleOf = troubleFinder(cluster);
  const obstacleOf = obstacleFinder(cluster, stops, moverCondition(cluster, nowMs) === 'running');
  return (workload) => {
    const { namespace, to } = workload.remaining;
    const hold = holds.get(namespace);
    if (hold !== undefined && hold.revision !== to) {
      const stuck = isAllOn(workload, hold.revision) ? undefined : stuckOf(workload);
      const overridden = workload.isMachines ? undefined : overriddenHold(hold, namedOf(namespace));
      return withHold(stopOf(workload, hold.revision) ?? stuck, hold) ?? overridden ?? held(hold, workload, cluster);
    }
    if (workload.isMachines) return isBehind(workload) ? stuckOf(workload) : undefined;
    const reason = isBehind(workload) ? obstacleOf(workload, hold) : labelReasonOf(workload);
    return lastingStopOf(workload, to) ?? reason ?? troubleOf(workload);
  };
}

/** The commands that change labels of namespaces, each once and sorted. */
export function labelCommands(stragglers: readonly Straggler[]): readonly string[] {
  return [...new Set(stragglers.filter(isLabelCommand).map(({ remedy }) => remedy))].sort();
}

/** For pods that are behind. A stopped revision stops neither holds nor rollbacks. */
function obstacleFinder(cluster: ClusterState, stops: readonly Stop[], isRunning: boolean) {
  const { mover } = cluster.fleet;
  const [stopOf, failures, labelReasonOf] = [
    stopFinder(cluster, stops),
    failureCounter(stops),
    labelReasonFinder(cluster),
  ];
  return (workload: Counted, hold: Hold | undefined): Reason | undefined => {
    const { remaining, stuck } = workload;
    if (workload.hasUnfinishedCall) return { because: 'move-unfinished', remedy: unfinishedCallHint };
    if (stuck === 'own-proxy') return ownReason(workload);
    const reason = labelReasonOf(workload) ?? keptBackReason(workload, cluster);
    if (reason !== undefined) return reason;
    const stop = stopOf(workload, remaining.to);
    if (!isMovable(mover, workload)) return stuck === undefined && stop !== undefined ? stop : ownReason(workload);
    if (stop !== undefined) return stop;
    const isUrgent = hold !== undefined || (mover.pace === 0 && isBack(workload));
    if (!isUrgent && failures.isStopped(remaining)) return revisionStopped;
    return isRunning ? undefined : ownReason(workload);
  };
}

/** For pods that may already count as moved. */
function troubleFinder({ failingProxies = [] }: ClusterState): (workload: Counted) => Reason | undefined {
  const byWorkload = new Map(failingProxies.map((each) => [each.path, each]));
  return ({ remaining, isBridged }) => {
    const failure = byWorkload.get(workloadKey(remaining));
    if (failure === undefined) return isBridged ? bridged : undefined;
    const { code, message, hint: remedy = '' } = failure;
    return { because: code === 'proxy-failing' ? code : 'proxy-image-missing', message, remedy };
  };
}

const bridged: Reason = {
  because: 'move-unfinished',
  message: 'a second proxy serves a pod, and only the mover starts it again after a crash',
  remedy: "see the mover's log for the reason; if this lasts for 20 minutes, restart the workload",
};

const revisionStopped: Reason = {
  because: 'revision-stopped',
  remedy: `see the workloads with move-failed: ${failureRemedy}`,
};

/** The mover keeps a refusal until its next try. It no longer applies when a move has begun, or the label that caused it has changed. */
function stopFinder(
  cluster: ClusterState,
  stops: readonly Stop[],
): (workload: Counted, to: string) => Reason | undefined {
  const [byWorkload, labelledOf] = [Map.groupBy(stops, workloadKey), labelledFinder(cluster)];
  return (workload, to) => {
    const stop = byWorkload.get(workloadKey(workload.remaining))?.find((each) => each.to === to);
    if (stop === undefined) return undefined;
    const isRelabelled = stop.cause === 'namespace-label' && (labelledOf(workload) ?? to) === to;
    if (endsWithMove(stop) && (workload.isMoving || isRelabelled)) return undefined;
    return { because: stop.because, message: stop.message, remedy: stop.remedy };
  };
}

/** The function returns a reason if the label of the namespace gives new pods another revision than rollouts.yml. */
function labelReasonFinder(cluster: ClusterState): (workload: Counted) => Reason | undefined {
  const [labelledOf, remedyOf] = [labelledFinder(cluster), labelRemedyFinder(cluster)];
  return (workload) => {
    const { stuck, remaining } = workload;
    const labelled = labelledOf(workload);
    if (labelled === undefined) return undefined;
    const isKept = isBehind(workload)
      ? labelled !== remaining.to || !isInstalled(cluster.inventory.revisions, remaining.to)
      : labelled !== remaining.to && stuck !== 'own-proxy' && stuck !== 'gateway';
    if (!isKept) return undefined;
    const message = remaining.from.length === 0 ? { message: `new pods get ${labelled}` } : {};
    return { because: 'namespace-label', ...message, remedy: remedyOf(workload, labelled) };
  };
}

/** The function returns the revision of new pods, or undefined if the label of the namespace names none. */
function labelledFinder(cluster: ClusterState): (workload: Counted) => string | undefined {
  const namedOf = namedFinder(cluster);
  return ({ injected, remaining }) => {
    const revision = namedOf(remaining.namespace);
    return revision === undefined ? undefined : (injected ?? revision);
  };
}

function namedFinder({ inventory }: ClusterState): (namespace: string) => string | undefined {
  const named = new Map(inventory.namespaces.map((each) => [each.name, labelledRevision(each, inventory.revisions)]));
  return (namespace) => named.get(namespace);
}

function overriddenHold({ revision }: Hold, labelled: string | undefined): Reason | undefined {
  if (labelled === undefined || labelled === revision) return undefined;
  const message = `held on ${revision}, but the label of the namespace gives new pods ${labelled}`;
  return { because: 'held', message, remedy: `give the namespace the label of ${revision} while the hold lasts` };
}

function ownReason({ stuck, activity: { failure } }: Counted): Reason | undefined {
  if (stuck !== undefined) return { because: stuck, remedy: unreachedHint(stuck) };
  return failure && { because: 'failing-rollout', ...failure };
}

function withHold(stop: Reason | undefined, { revision }: Hold): Reason | undefined {
  return stop && { ...stop, message: `held on ${revision}, but not there yet: ${stop.message}` };
}

function isAllOn({ size, remaining }: Counted, revision: string): boolean {
  return remaining.pods === size && remaining.from.every((each) => each === revision);
}

const bringPods = 'delete pods that do not start; let the mover or `fairway move` change the others';

function held({ namespace, revision, untilMs, because }: Hold, workload: Counted, cluster: ClusterState): Reason {
  const { isMachines, isBridged, isMoving } = workload;
  const hasArrived = isAllOn(workload, revision) && !workload.hasUnfinishedCall && !isMoving;
  const notes = `${because === '' ? '' : ` (${because})`}${hasArrived ? '' : `, but not all ${isMachines ? 'VMs' : 'pods'} are there yet`}`;
  // A call of `fairway move` may have been killed.
  const isOnItsWay = isMachines || (isMoving && !workload.hasUnfinishedCall);
  return {
    because: 'held',
    message: `on ${revision} until ${formatRfc3339(untilMs)}${notes}${isBridged ? `; ${bridged.message}` : ''}`,
    remedy: `${hasArrived || isOnItsWay ? 'wait' : bringPods}, or run: ${releaseCommand(namespace)}${shellFlag('context', cluster.name)}`,
  };
}
