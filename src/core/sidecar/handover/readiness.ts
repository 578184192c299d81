// A proxy that is ready can still break the calls of its application. The readiness of the pod shows that, as in a rolling update.
import { parseTimestamp } from '../../std/rfc3339.ts';
import { controllerKey, injectedRevision, nameWithoutHash, ownerOf } from '../../workload/index.ts';
import type { Refusal } from './memory.ts';
import { bridgePrefix, hasRunningBridge, isOver, isPodReady, type Pod, proxyName } from './pod.ts';
import { isDrained, isRestartPending, recordOf } from './record.ts';

/** When the pod last became ready or unready. Undefined if it has no condition `Ready`. */
export function readinessChangedMs({ status }: Pod): number | undefined {
  return parseTimestamp(status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime);
}

/** Limits how long a pod with slow probes occupies a place of the mover. */
const longestRecoveryMs = 600_000;

/** How long the readiness probes of a pod need to pass again after they have failed. */
export function recoveryMs({ spec }: Pod): number {
  const longestMs = [...spec.containers, ...(spec.initContainers ?? [])].reduce((most, { readinessProbe }) => {
    const { periodSeconds = 10, successThreshold = 1 } = readinessProbe ?? {};
    return Math.max(most, periodSeconds * successThreshold * 1000);
  }, 0);
  return Math.min(longestMs, longestRecoveryMs);
}

const longestTrialMs = 120_000;
/** The kubelet has to report the failure. */
const reportMs = 2000;

/** How long the readiness probes of the application need to fail; 0 if it has none. With Kubernetes' defaults that is longer than a move. */
export function trialMs({ spec }: Pod): number {
  const longestMs = [...spec.containers, ...(spec.initContainers ?? [])].reduce((most, { name, readinessProbe }) => {
    if (readinessProbe === undefined || name === proxyName) return most;
    const { periodSeconds = 10, timeoutSeconds = 1, failureThreshold = 3 } = readinessProbe;
    // The first probe begins within a period. Each further one waits for its period, and for the end of the one before.
    const seconds = periodSeconds + (failureThreshold - 1) * Math.max(periodSeconds, timeoutSeconds) + timeoutSeconds;
    return Math.max(most, seconds * 1000 + reportMs);
  }, 0);
  return Math.min(longestMs, longestTrialMs);
}

/**
 * An application can also fail after its trial. So the next pod looks at the replicas that have moved before.
 * A replica that was created with the revision may just be starting, so it counts only while no replica is ready with it.
 */
export function replicaRefusal(pod: Pod, revision: string, pods: readonly Pod[]): Refusal | undefined {
  const { name } = pod.metadata;
  const owner = workloadOf(pod);
  if (owner === undefined) return undefined;
  const others = pods.filter((each) => workloadOf(each) === owner && each.metadata.name !== name && !isOver(each));
  // A Job's pod whose application has ended is not ready while its proxies run.
  const isJob = pod.spec.restartPolicy === 'Never';
  const moved = others.filter((each) => hasMovedTo(each, revision) && !(isJob && hasRunningBridge(each)));
  const created = isJob ? [] : others.filter((each) => runsAsCreatedWith(each, revision));
  const hint =
    'find the cause with `kubectl describe pod`; if it is the new revision, go back; otherwise repair or delete that pod';
  const unready = moved.find((each) => !isPodReady(each));
  if (unready) return { because: `${unready.metadata.name} has moved to ${revision} and is not ready`, hint };
  const [first] = moved.length > 0 || created.some(isPodReady) ? [] : created;
  return first && { because: `${first.metadata.name} was created with ${revision} and is not ready`, hint };
}

/** The pods of a stuck roll-out have another ReplicaSet or ReplicationController. A Deployment and an Argo Rollout of one name count as one, because they usually share a template. */
function workloadOf(pod: Pod): string | undefined {
  const { kind, name = '' } = ownerOf(pod) ?? {};
  const above = kind === 'ReplicaSet' ? nameWithoutHash(name, pod.metadata.labels) : undefined;
  return above ?? deploymentConfigOf(pod) ?? controllerKey(pod.metadata);
}

/** `DeploymentConfig/NAME`, from the label that OpenShift gives its pods; undefined for other pods. */
export function deploymentConfigOf(pod: Pod): string | undefined {
  const name = pod.metadata.labels?.['deploymentconfig'];
  return name !== undefined && ownerOf(pod)?.kind === 'ReplicationController' ? `DeploymentConfig/${name}` : undefined;
}

function runsAsCreatedWith(pod: Pod, revision: string): boolean {
  const hasOwnProxy = recordOf(pod) === undefined && !hasRunningBridge(pod);
  return hasOwnProxy && pod.status?.phase === 'Running' && injectedRevision(pod.metadata) === revision;
}

/**
 * A pod with a running bridge counts only between the closing of its own proxy and its restart, which makes it unready. A pod that ended its move unready counts, and still has its `call`.
 * A pod that has returned to its first revision has no record, but it still lists its bridges.
 */
function hasMovedTo(pod: Pod, revision: string): boolean {
  const record = recordOf(pod);
  const awaitsRestart = isDrained(pod) && !isRestartPending(pod);
  if (record !== undefined)
    return record.revision === revision && (record.call === undefined || !hasRunningBridge(pod) || awaitsRestart);
  const hadBridge = pod.spec.ephemeralContainers?.some(({ name }) => name.startsWith(bridgePrefix)) === true;
  return hadBridge && injectedRevision(pod.metadata) === revision;
}
