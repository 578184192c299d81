// What the restart of a pod's proxy depends on in the other pods of its namespace.
import { parseTimestamp } from '../../std/rfc3339.ts';
import { moverKey, replacedKey, revisionKey, topologyKeys } from '../../workload/index.ts';
import { hasEnded, isDeleted, isPodReady, type Pod, proxyName, proxyStatusOf } from './pod.ts';
import { isRestartPending, recordOf } from './record.ts';

export interface PodsState {
  /** Those of the namespace. */
  readonly pods: readonly Pod[];
  /** The names of the pods whose proxies restart. */
  readonly restarting: ReadonlySet<string>;
  readonly nowMs: number;
}

/** Another pod of the namespace. Its facts are computed once, because hundreds of Services can select it. */
export interface Peer {
  readonly pod: Pod;
  readonly name: string;
  /** Whether its proxy restarts. */
  readonly isBusy: boolean;
  readonly isServing: boolean;
  /** Whether it has the labels of the pod that moves, except those that differ between replicas. */
  readonly hasSameLabels: boolean;
}

export function peersOf({ metadata }: Pod, { pods, restarting, nowMs }: PodsState): readonly Peer[] {
  const shared = Object.entries(metadata.labels ?? {}).filter(([key]) => !replicaKeys.includes(key));
  const others = pods.filter((each) => each.metadata.name !== metadata.name && !hasEnded(each));
  return others.map((pod) => ({
    pod,
    name: pod.metadata.name,
    isBusy: restarting.has(pod.metadata.name) || isRestarting(pod, nowMs),
    isServing: isPodReady(pod) && !isEnding(pod) && recentCrashes(pod, nowMs) === 0,
    hasSameLabels: shared.every(([key, value]) => pod.metadata.labels?.[key] === value),
  }));
}

/** The mover evicts a pod that it replaces as soon as the new one is ready. */
const isEnding = (pod: Pod): boolean => isDeleted(pod) || pod.metadata.annotations?.[replacedKey] !== undefined;

/** A container in a crash loop is ready for a moment after each start. */
const steadyMs = 60_000;

/** How often a container of the application has restarted, if it has not run for a minute since. Moves restart the proxy, so that does not count. */
export function recentCrashes({ status }: Pod, nowMs: number): number {
  const counts = (status?.containerStatuses ?? []).map(({ name, restartCount = 0, state }) => {
    const startedMs = parseTimestamp(state?.running?.startedAt) ?? nowMs;
    return name !== proxyName && Math.abs(nowMs - startedMs) < steadyMs ? restartCount : 0;
  });
  return Math.max(0, ...counts);
}

/** Labels in which interchangeable replicas differ. The name and the index of a StatefulSet's pod are not listed, because subsets select by them. */
const replicaKeys = [revisionKey, ...topologyKeys];

/** A proxy needs less time than this to start. */
const restartMs = 60_000;

/** Whether another call may restart a proxy in the same moment. Only one mover runs, and it knows its own restarts. */
export function hasRivals({ metadata }: Pod, pods: readonly Pod[]): boolean {
  const isOfMover = (each: Pod['metadata']): boolean => each.annotations?.[moverKey] === 'moving';
  const others = pods.filter((each) => each.metadata.name !== metadata.name && recordOf(each)?.call !== undefined);
  return others.some((each) => !isOfMover(each.metadata) || !isOfMover(metadata));
}

/** Whether the pod's announcement need not be renewed yet. Other calls ignore it after `restartMs`. */
export function isRecentlyAnnounced(pod: Pod, nowMs: number): boolean {
  const { announcedMs } = recordOf(pod) ?? {};
  return announcedMs !== undefined && Math.abs(nowMs - announcedMs) < restartMs / 2;
}

/** Whether another call, maybe of another machine, restarts its proxy just now. During the proxy's preStop hook, the pod is still ready. */
function isRestarting(pod: Pod, nowMs: number): boolean {
  const { announcedMs, restartedMs } = recordOf(pod) ?? {};
  const isRecent = (ms: number | undefined, limitMs = restartMs) => ms !== undefined && Math.abs(nowMs - ms) < limitMs;
  if (isRecent(announcedMs) || (!isPodReady(pod) && isRecent(restartedMs))) return true;
  // After a long hook, the new container looks ready before its first probe. Its call ends the announcement when it has settled.
  // A container that does not run yet counts as just started.
  const startedMs = parseTimestamp(proxyStatusOf(pod)?.state?.running?.startedAt) ?? nowMs;
  const isUnsettled = (isPodReady(pod) && isRestartPending(pod)) || (announcedMs !== undefined && isRecent(startedMs));
  return isUnsettled && isRecent(restartedMs, 1000 * (pod.spec.terminationGracePeriodSeconds ?? 30) + restartMs);
}
