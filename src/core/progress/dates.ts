// The two dates of a cluster. The promised one follows from fairway.yml, the expected one from what the cluster does.

import {
  completionBound,
  deadlineReserveMs,
  machinesMovedByMs,
  podsMovedByMs,
  promisedBound,
  type Wave,
  type Work,
} from '../rollout/fleet/index.ts';
import { servedLabels } from '../rollout/inventory/index.ts';
import { latestDateMs, longestDrainMs } from '../rollout/plan/index.ts';
import { isMovable, movableSizes } from '../rollout/reach/index.ts';
import { dayMs } from '../std/duration.ts';
import { parseRfc3339 } from '../std/rfc3339.ts';
import { type ClusterState, moverCondition } from './cluster-state.ts';
import type { Remaining } from './schema.ts';
import { type Counted, isBack, isBehind } from './workloads.ts';

/** The function returns since when the mover has known that a workload must move. */
export function waveFinder({ mover }: ClusterState): (workload: Counted) => number | undefined {
  const [pods, machines] = [startsOf(mover?.waves), startsOf(mover?.machineWaves)];
  return ({ isMachines, remaining: { namespace, to } }) => (isMachines ? machines : pods).get(`${namespace} ${to}`);
}

function startsOf(waves: readonly Wave[] = []): ReadonlyMap<string, number | undefined> {
  return new Map(
    waves.flatMap(({ to, since, namespaces }) =>
      namespaces.map((name) => [`${name} ${to}`, parseRfc3339(since)] as const),
    ),
  );
}

/** The mover's work includes what has moved already, so that the date does not come closer with each pod. */
export function promisedByMs(
  { fleet, inventory }: ClusterState,
  workloads: readonly Counted[],
  editedMs: number,
): number {
  const pods = unfinished(workloads.filter(({ isMachines }) => !isMachines));
  const machines = unfinished(workloads.filter(({ isMachines }) => isMachines));
  const drainMs = longestDrainMs(inventory, new Set(pods.filter(isBehind).map(({ remaining }) => remaining.namespace)));
  const sizes = movableSizes(fleet.mover, pods);
  const upgrade = {
    unaided: pods.length === 0 ? undefined : completionBound(fleet, pods.flatMap(leavingOf), drainMs),
    pods: sizes && { sizes, isBack: pods.every(isBack) },
    machines: { sizes: machines.map(({ size }) => size), isBack: machines.every(isBack) },
  };
  return Math.min(editedMs + promisedBound(fleet.mover, upgrade, editedMs).totalMs, latestDateMs);
}

/** All workloads of the revisions that some workload has not reached. */
function unfinished(workloads: readonly Counted[]): readonly Counted[] {
  const revisions = new Set(workloads.filter(isBehind).map(({ remaining }) => remaining.to));
  return workloads.filter(({ remaining }) => revisions.has(remaining.to));
}

const leavingOf = ({ bucket, remaining }: Counted) => remaining.from.map((revision) => ({ bucket, revision }));

interface Times {
  /** The time of the edit, or else `nowMs`. */
  readonly sinceMs: number;
  readonly nowMs: number;
  readonly deadlineMs: number | undefined;
}

interface Expected {
  readonly workload: Counted;
  readonly cause: NonNullable<Remaining['movesWith']>;
  /** Infinite: unknown. */
  readonly atMs: number;
}

const never = Number.POSITIVE_INFINITY;

/** What moves each workload first, and when. `moving` are those that are behind and need no help. */
export function expectedMoves(cluster: ClusterState, moving: readonly Counted[], times: Times): readonly Expected[] {
  const byMoverMs = moverForecast(cluster, moving, times);
  return moving.map((workload) => {
    const byMover: Expected = { workload, cause: 'mover', atMs: byMoverMs(workload) };
    if (workload.isMachines || workload.stuck !== undefined) return byMover;
    const others: readonly Expected[] = [
      { workload, cause: 'deploy', atMs: nextDeployMs(workload, times) },
      { workload, cause: 'nodes', atMs: nodesReplacedMs(workload, cluster, times) },
    ];
    return others.reduce((first, each) => (each.atMs < first.atMs ? each : first), byMover);
  });
}

function moverForecast(cluster: ClusterState, moving: readonly Counted[], times: Times): (workload: Counted) => number {
  const { mover } = cluster.fleet;
  const isRunning = moverCondition(cluster, times.nowMs) === 'running';
  const pods = moving.filter((each) => isRunning && !each.isMachines && isMovable(mover, each));
  const [{ sizes }, waveOf] = [workLeft(pods), waveFinder(cluster)];
  const ends = new Map<Counted, number>();
  // All waves share the rate.
  for (const [sinceMs = times.sinceMs, wave] of Map.groupBy(pods, waveOf)) {
    // The mover counts from the start of the wave, which can be long after the edit.
    const ownMs = sinceMs + completionBound(cluster.fleet, wave.flatMap(leavingOf), 0).totalMs - deadlineReserveMs;
    const deadlineMs = times.deadlineMs && Math.max(times.deadlineMs, ownMs);
    const endMs = podsMovedByMs(mover, { sizes, isBack: wave.every(isBack) }, { ...times, sinceMs, deadlineMs });
    for (const each of wave) ends.set(each, endMs);
  }
  return (workload) => {
    if (!workload.isMachines) return ends.get(workload) ?? never;
    if (machinesWait(cluster, workload)) return never;
    const sinceMs = waveOf(workload) ?? times.sinceMs;
    return machinesMovedByMs(mover, workLeft([workload]), { ...times, sinceMs }, [workload.size]);
  };
}

/** The mover updates no machine in a pause, or to a revision that the cluster lacks. */
function machinesWait({ mover, inventory: { revisions } }: ClusterState, { remaining }: Counted): boolean {
  return mover?.isPaused === true || (revisions.size > 0 && !servedLabels(revisions).includes(remaining.to));
}

function workLeft(workloads: readonly Counted[]): Work {
  return { sizes: workloads.map(({ remaining }) => remaining.pods), isBack: workloads.every(isBack) };
}

/** From now: the mean time between its deploys, or the time since its last deploy if that is longer. */
function nextDeployMs({ activity, injected, remaining }: Counted, { sinceMs, nowMs }: Times): number {
  const { createdMs, redeploys = 0, deployedMs } = activity;
  if (createdMs === undefined || redeploys === 0) return never;
  // A deploy since the edit has kept the old revision, so the next one will, too.
  if ((deployedMs ?? sinceMs) > sinceMs && injected !== remaining.to) return never;
  return nowMs + Math.max(0, Math.round((nowMs - createdMs) / redeploys), nowMs - (deployedMs ?? nowMs));
}

/** When the last node is gone on which a pod may have started with the old revision. */
function nodesReplacedMs(workload: Counted, cluster: ClusterState, { sinceMs, nowMs }: Times): number {
  const { fleet, inventory, krispr } = cluster;
  if (krispr === 'none' && workload.injected !== workload.remaining.to) return never;
  const { ageMs, nodeLifetimeMs } = completionBound(fleet, leavingOf(workload), 0);
  const { nodesCreatedMs: nodes = [] } = inventory;
  const deployedMs = Math.min(workload.activity.deployedMs ?? sinceMs, nowMs);
  const agedMs = krispr === 'policy' ? sinceMs : Math.max(sinceMs, deployedMs + ageMs);
  const relabelledMs = workload.injected === workload.remaining.to ? Math.min(agedMs, nowMs) : agedMs;
  const lastNodeMs = relabelledMs > nowMs ? undefined : nodes.findLast((createdMs) => createdMs <= relabelledMs);
  // A node that is older than maxNodeLifetime shows that the setting is too low.
  const lifetimeMs = Math.max(nodeLifetimeMs, wholeDaysMs(nowMs - (nodes[0] ?? nowMs)));
  const endMs = (lastNodeMs ?? relabelledMs) + lifetimeMs;
  return endMs > nowMs ? endMs : never;
}

/** Rounded down, because a node needs some time to drain after its lifetime. */
const wholeDaysMs = (ms: number): number => ms - (ms % dayMs);
