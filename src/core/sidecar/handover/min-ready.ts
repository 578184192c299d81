// Paces the restarts of proxies by `minReadySeconds`. A pod is unavailable for that long after its restart, and the next roll-out of
// some controllers replaces all unavailable pods at once (outdated-template.ts).
import type { Problem } from '../../std/errors.ts';
import { type JsonObject, objectAt } from '../../std/json.ts';
import { parseTimestamp } from '../../std/rfc3339.ts';
import { controllerKey } from '../../workload/index.ts';
import { replacesUnavailable } from './outdated-template.ts';
import { type PodsState, peersOf } from './peers.ts';
import { isPodReady, type Pod, proxyStatusOf } from './pod.ts';
import { readinessChangedMs } from './readiness.ts';
import { type RestartPermission, restartingShare } from './restart.ts';

/** Makes a restart wait while too many other pods of the controller are unavailable. Undefined: it need not wait. */
export function availabilityWait(pod: Pod, controller: JsonObject, state: PodsState): RestartPermission | undefined {
  const seconds = replaceableSeconds(pod, controller);
  if (seconds === 0) return undefined;
  const owner = controllerKey(pod.metadata);
  const others = peersOf(pod, state).filter((each) => controllerKey(each.pod.metadata) === owner);
  const unavailable = others
    .map((each) => ({ ...each, untilMs: (each.isBusy ? state.nowMs : readyAgainMs(each.pod)) + 1000 * seconds }))
    .filter(({ untilMs }) => untilMs > state.nowMs);
  const [first] = unavailable.toSorted((a, b) => a.untilMs - b.untilMs);
  const working = others.filter((each) => each.isServing || each.isBusy);
  if (first === undefined || unavailable.length + 1 <= (working.length + 1) * restartingShare) return undefined;
  const { name, untilMs } = first;
  return { kind: 'later', until: `${name} has been ready for ${seconds} s (minReadySeconds)`, busy: name, untilMs };
}

/** Warns of a deploy soon after a rescue, because a rescue does not wait for `minReadySeconds`. */
export function deployRisks(pod: Pod, controller: JsonObject, namespace: string): readonly Problem[] {
  const seconds = replaceableSeconds(pod, controller);
  if (seconds === 0) return [];
  const message = `its pods count as unavailable for ${seconds} s after they go back (minReadySeconds), and a deploy in that time can replace them all at once`;
  const hint = 'deploy or restart it only when all its pods are available again';
  const path = `${namespace}/${controllerKey(pod.metadata)}`;
  return [{ code: 'deploy-too-soon', severity: 'warning', path, message, hint }];
}

/** For this long after the restart of its proxy, a roll-out would replace the pod and ignore maxUnavailable. 0 if it would not. */
function replaceableSeconds(pod: Pod, controller: JsonObject): number {
  const spec = objectAt(controller, 'spec');
  // With maxSurge, a DaemonSet keeps a ready pod until the new one is available.
  const { maxSurge = 0 } = objectAt(objectAt(spec, 'updateStrategy'), 'rollingUpdate');
  const hasSurge = maxSurge !== 0 && maxSurge !== '0%';
  return replacesUnavailable(pod, controller) && !hasSurge ? Number(spec['minReadySeconds'] ?? 0) : 0;
}

/** A pod counts only if it got ready this soon after its proxy started. Otherwise a pod whose readiness flaps could block all restarts. */
const latestReadyMs = 5 * 60_000;

/** When the pod got ready after the start of its proxy. Minus infinity if it did not. */
function readyAgainMs(pod: Pod): number {
  const readyMs = readinessChangedMs(pod) ?? 0;
  const startedMs = parseTimestamp(proxyStatusOf(pod)?.state?.running?.startedAt) ?? 0;
  // Kubernetes rounds the time down to a second.
  return isPodReady(pod) && readyMs - startedMs < latestReadyMs ? readyMs + 1000 : Number.NEGATIVE_INFINITY;
}
