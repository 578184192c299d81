// What in a pod prevents the restart of its own proxy, so that the bridge has to stay.
import { parseTimestamp } from '../../std/rfc3339.ts';
import { isGateway, type Pod, proxyName, proxyOf, proxyStatusOf } from './pod.ts';
import { usualPolicy } from './policy.ts';
import { recordOf } from './record.ts';
import { proxyRestartPolicy, restartsAlways } from './same-image.ts';
import { asksPort, usualPorts } from './usual-ports.ts';
import { isSwitchedOn } from './variables.ts';

/** The kubelet waits longer before each restart that comes within this time after the one before. */
const backOffMs = 10 * 60_000;
const firstBackOffSeconds = 10;

/** Why the pod's own proxy must not restart, so that the bridge has to stay; undefined if it may. */
export function restartObstacle(pod: Pod, nowMs: number): string | undefined {
  const image = recordOf(pod)?.image;
  return lastingObstacle(pod, image) ?? backOffObstacle(pod, image, nowMs);
}

/** An obstacle to a restart with this image that ends within ten minutes. */
export function backOffObstacle(pod: Pod, image: string | undefined, nowMs: number): string | undefined {
  // A pod whose proxy is in a crash loop is not ready anyway, so a delay does no harm.
  if (proxyStatusOf(pod)?.state?.waiting !== undefined) return undefined;
  const again = (restartMs: number, because: string): string | undefined => {
    const minutes = Math.ceil((Math.min(restartMs, nowMs) + backOffMs - nowMs) / 60_000);
    return minutes > 0 ? `${because}; another move can continue in ${minutes} minutes` : undefined;
  };
  const thirdMs = Math.max(
    secondLastRestartMs(pod),
    mayHaveBackedOff(pod) ? sameImageRestartMs(pod, image) : Number.NEGATIVE_INFINITY,
  );
  const third = again(thirdMs, 'the proxy has restarted twice recently, and the kubelet may delay a third restart');
  const strict = strictProbe(pod, restartSeconds + firstBackOffSeconds);
  if (third !== undefined || strict === undefined) return third;
  return again(
    sameImageRestartMs(pod, image),
    `the kubelet would delay the second restart of the proxy with one image, and ${strict}`,
  );
}

/** An obstacle to a restart with this image that lasts as long as the pod, and is known before the move. */
export function lastingObstacle(pod: Pod, image: string | undefined): string | undefined {
  const obstacle = policyObstacle(pod, image) ?? strictProbe(pod, restartSeconds) ?? lateProbe(pod);
  if (obstacle !== undefined) return obstacle;
  const duringPull = proxyOf(pod)?.imagePullPolicy === 'Always' ? strictProbe(pod, pullSeconds) : undefined;
  if (duringPull !== undefined)
    return `with imagePullPolicy Always, the proxy's restart waits until its node has pulled other images, and ${duringPull}`;
  // A gateway gets the variable from the mesh configuration too, but ignores it.
  if (isSwitchedOn(pod, isGateway(pod) ? 'ISTIO_META_ENABLE_DNS_SERVER' : 'ISTIO_META_DNS_CAPTURE'))
    return 'the proxy answers the DNS queries of the application, which would fail during its restart';
  return undefined;
}

function policyObstacle(pod: Pod, image: string | undefined): string | undefined {
  const proxy = proxyOf(pod);
  if (proxy?.restartPolicyRules?.some(({ action }) => action === 'RestartAllContainers') === true)
    return 'the proxy has the rule RestartAllContainers, so its restart could restart the application';
  if (restartsAlways(pod) || proxy?.image !== image) return undefined;
  return `the proxy has restartPolicy ${proxyRestartPolicy(pod)}, so the kubelet restarts it only with another image`;
}

/** The kubelet waits for `initialDelaySeconds` after each restart. A failed move waits only for `startMs` until the old proxy is ready again. */
function lateProbe(pod: Pod): string | undefined {
  const { startupProbe, readinessProbe } = proxyOf(pod) ?? {};
  const seconds = Math.max(startupProbe?.initialDelaySeconds ?? 0, readinessProbe?.initialDelaySeconds ?? 0);
  if (seconds * 1000 < usualPolicy.startMs) return undefined;
  return `a probe of the proxy has initialDelaySeconds ${seconds}, so the proxy might not get ready in time after its restart`;
}

/** How long a proxy usually does not answer probes during its restart. */
const restartSeconds = 5;

/** The kubelet pulls one image at a time by default, and a large one takes minutes. */
const pullSeconds = 300;

/** The first of the failed probes can come at once. An `exec` probe passes through the proxy only if it asks the agent's port. */
function strictProbe({ spec }: Pod, seconds: number): string | undefined {
  const strict = [...spec.containers, ...(spec.initContainers ?? [])].find(({ name, livenessProbe }) => {
    if (livenessProbe === undefined || name === proxyName) return false;
    const { exec, failureThreshold = 3, periodSeconds = 10 } = livenessProbe;
    const isProxied = exec === undefined || asksPort(exec.command, usualPorts.statusPort);
    return isProxied && (failureThreshold - 1) * periodSeconds < seconds;
  });
  return (
    strict &&
    `the liveness probe of ${strict.name} passes through the proxy and can fail within ${seconds} seconds, so the application could restart too`
  );
}

/** The kubelet has one back-off for each image of a container (`GetBackoffKey`), so only a restart that keeps the image continues the last one. */
function sameImageRestartMs(pod: Pod, image: string | undefined): number {
  const { restartCount = 0, state } = proxyStatusOf(pod) ?? {};
  const isSame = restartCount > 0 && image === proxyOf(pod)?.image;
  return parseTimestamp(isSame ? state?.running?.startedAt : undefined) ?? Number.NEGATIVE_INFINITY;
}

/** Whether the last restart may have continued a back-off. The pod's status does not show the length of that back-off. */
function mayHaveBackedOff(pod: Pod): boolean {
  const { restartCount = 0, lastState } = proxyStatusOf(pod) ?? {};
  const endedMs = parseTimestamp(lastState?.terminated?.finishedAt);
  return restartCount >= 2 && (endedMs === undefined || endedMs - secondLastRestartMs(pod) <= backOffMs);
}

/** Reads the kubelet's status, because the record of a move lacks crashes and is deleted when the pod goes back. */
function secondLastRestartMs(pod: Pod): number {
  const { restartCount = 0, lastState } = proxyStatusOf(pod) ?? {};
  const startedAt = restartCount < 2 ? undefined : lastState?.terminated?.startedAt;
  return parseTimestamp(startedAt) ?? Number.NEGATIVE_INFINITY;
}
