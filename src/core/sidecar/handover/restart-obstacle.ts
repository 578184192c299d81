// What in a pod prevents the restart of its own proxy, so that the bridge has to stay.
import { parseTimestamp } from '../../std/rfc3339.ts';
import { type Container, type Pod, proxyListOf, proxyName, proxyOf, proxyStatusOf, variableOf } from './pod.ts';
import { recordOf } from './record.ts';

/** The kubelet waits longer before each restart within this time. */
const backOffMs = 10 * 60_000;

/** Why the pod's own proxy must not restart, so that the bridge has to stay; undefined if it may. */
export function restartObstacle(pod: Pod, nowMs: number): string | undefined {
  const lasting = lastingObstacle(pod, recordOf(pod)?.image);
  if (lasting !== undefined) return lasting;
  const leftMs = Math.min(secondLastRestartMs(pod), nowMs) + backOffMs - nowMs;
  // A pod whose proxy is in a crash loop is not ready anyway, so a delay does no harm.
  if (leftMs > 0 && proxyStatusOf(pod)?.state?.waiting === undefined) {
    const minutes = Math.ceil(leftMs / 60_000);
    return `the kubelet would delay the third restart of the proxy within 10 minutes; run the command again in ${minutes} minutes`;
  }
  return undefined;
}

/** An obstacle to a restart with this image that lasts as long as the pod, and is known before the move. */
export function lastingObstacle(pod: Pod, image: string | undefined): string | undefined {
  const { restartPolicy = 'Always' } = pod.spec;
  if (restartPolicy !== 'Always' && proxyListOf(pod) === 'containers' && proxyOf(pod)?.image === image)
    return `the pod has restartPolicy ${restartPolicy}, so the kubelet restarts its proxy only with another image`;
  const strict = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(hasStrictProbe);
  if (strict !== undefined)
    return `the liveness probe of ${strict.name} passes through the proxy and can fail within ${restartSeconds} seconds, so the application could restart too`;
  if (variableOf(proxyOf(pod), 'ISTIO_META_DNS_CAPTURE') === 'true')
    return 'the proxy answers the DNS queries of the application, which would fail during its restart';
  return undefined;
}

/** How long a proxy usually does not answer probes during its restart. */
const restartSeconds = 5;

/** The first of the failed probes can come at once. An `exec` probe runs in the container, and does not pass through the proxy. */
function hasStrictProbe({ name, livenessProbe }: Container): boolean {
  const { exec, failureThreshold = 3, periodSeconds = 10 } = livenessProbe ?? {};
  return name !== proxyName && exec === undefined && (failureThreshold - 1) * periodSeconds < restartSeconds;
}

/** Reads the kubelet's status, because the record of a move lacks crashes and is deleted when the pod goes back. */
function secondLastRestartMs(pod: Pod): number {
  const { restartCount = 0, lastState } = proxyStatusOf(pod) ?? {};
  const startedAt = restartCount < 2 ? undefined : lastState?.terminated?.startedAt;
  return parseTimestamp(startedAt) ?? Number.NEGATIVE_INFINITY;
}
