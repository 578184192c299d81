// Finds probes that ask the pod's own Envoy for its state. From Envoy 1.40 on, they fail during the whole drain (`retireRequests`), although the
// bridge serves. A pod does not show its version of Envoy, so this applies to all.
import type { Refusal } from './memory.ts';
import { hasRunningBridge, type Pod } from './pod.ts';
import { isDrained } from './record.ts';
import { asksPort, usualPorts } from './usual-ports.ts';

/** A move that has begun is finished, because only a restart makes the probe pass again. */
export function probeRefusal(pod: Pod): Refusal | undefined {
  if (isDrained(pod) || hasRunningBridge(pod)) return undefined;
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
