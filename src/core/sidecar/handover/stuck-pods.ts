// Whether a pod that does not get ready will prevent the restart of another pod's proxy.
import { parseTimestamp } from '../../std/rfc3339.ts';
import { recentCrashes } from './peers.ts';
import { hasEnded, isDeleted, isPodReady, type Pod } from './pod.ts';
import { readinessChangedMs } from './readiness.ts';
import { restartPermission, type Service } from './restart.ts';

export interface StuckPods {
  /** The result of `readyOrStuck`. */
  readonly pods: readonly Pod[];
  readonly services: readonly Service[];
}

/** Most pods start faster. */
const stuckMs = 5 * 60_000;
/** A container with this many restarts, the last of them just now, is probably in a crash loop. */
const crashLoop = 4;

/** The pods of a namespace that are ready or stuck. One in a crash loop gets an empty status, so that it is not ready. Undefined if none is stuck. */
export function readyOrStuck(pods: readonly Pod[], nowMs: number): readonly Pod[] | undefined {
  const isStuck = (pod: Pod): boolean =>
    nowMs - (readinessChangedMs(pod) ?? parseTimestamp(pod.metadata.creationTimestamp) ?? nowMs) > stuckMs;
  const lasting = pods
    .filter((pod) => !hasEnded(pod))
    .flatMap((pod) => {
      if (recentCrashes(pod, nowMs) >= crashLoop && !isDeleted(pod)) return { ...pod, status: {} };
      // The pods of a lost node stay for hours after their deletion.
      return (isPodReady(pod) ? !isDeleted(pod) : isStuck(pod)) ? pod : [];
    });
  return lasting.every(isPodReady) ? undefined : lasting;
}

/** Why the pod's own proxy will not restart; undefined if it may. */
export function stuckObstacle(
  pod: Pod,
  { pods, services }: StuckPods,
  nodeSubsets: readonly string[] = [],
): string | undefined {
  const permission = restartPermission(pod, { pods, services, nodeSubsets, restarting: new Set(), nowMs: 0 });
  if (permission.kind !== 'alone') return undefined;
  const { service, other } = permission;
  return pods.some((each) => each.metadata.name === other && !isPodReady(each))
    ? `no other pod of ${service} can take its requests, and ${other} has just restarted again, or has not been ready for minutes`
    : undefined;
}
