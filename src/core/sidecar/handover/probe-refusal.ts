// Finds probes with which a move would fail.
import type { Refusal } from './memory.ts';
import { hasRunningBridge, type Pod, proxyOf } from './pod.ts';
import { usualPolicy } from './policy.ts';
import { isDrained } from './record.ts';
import { asksPort, usualPorts } from './usual-ports.ts';

/** A move that has begun is finished, because only a restart makes the probe pass again. */
export function probeRefusal(pod: Pod): Refusal | undefined {
  return isDrained(pod) || hasRunningBridge(pod) ? undefined : (adminProbeRefusal(pod) ?? lateProbeRefusal(pod));
}

/** The kubelet waits for `initialDelaySeconds` after each restart of the proxy. Neither the move nor its recovery waits that long. */
function lateProbeRefusal(pod: Pod): Refusal | undefined {
  const { startupProbe, readinessProbe } = proxyOf(pod) ?? {};
  const seconds = Math.max(startupProbe?.initialDelaySeconds ?? 0, readinessProbe?.initialDelaySeconds ?? 0);
  if (seconds * 1000 < usualPolicy.startMs) return undefined;
  return {
    because: `a probe of its proxy begins only after ${seconds} s, so the proxy would not get ready in time after its restart`,
    hint: 'lower `initialDelaySeconds` of that probe, or restart the pod instead',
  };
}

/**
 * From Envoy 1.40 on, probes that ask the pod's own Envoy for its state fail during the whole drain (`retireRequests`), although the
 * bridge serves. A pod does not show its version of Envoy, so this applies to all.
 */
function adminProbeRefusal(pod: Pod): Refusal | undefined {
  // Any path counts, because `/ready`, `/server_info` and `/stats` all show Envoy's state.
  const found = [...pod.spec.containers, ...(pod.spec.initContainers ?? [])].find(({ readinessProbe, livenessProbe }) =>
    [readinessProbe, livenessProbe].some((probe) => asksPort(probe?.exec?.command, usualPorts.proxyAdminPort)),
  );
  if (found === undefined) return undefined;
  return {
    because: `a probe of ${found.name} asks the admin port of Envoy, and can fail while the old proxy drains`,
    hint: 'let the probe ask localhost:15021/healthz/ready, or restart the pod instead',
  };
}
