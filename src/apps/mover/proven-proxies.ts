// Which proxies have proved to work in this call. Only the first pod has to wait for the proof.
import {
  type Destination,
  type HandoverPolicy,
  isOriginal,
  type Pod,
  proxyOf,
  recordOf,
} from '../../core/sidecar/handover/index.ts';

export class ProvenProxies {
  readonly #keys = new Set<string>();

  add(proxy: Destination): void {
    this.#keys.add(keyOf(proxy));
  }

  delete(proxy: Destination): void {
    this.#keys.delete(keyOf(proxy));
  }

  /** A pod that goes back had this proxy before, which is proof enough. */
  policyFor(pod: Pod, proxy: Destination, policy: HandoverPolicy): HandoverPolicy {
    const isProven = this.#keys.has(keyOf(proxy)) || isOriginal(recordOf(pod), proxy);
    // The limits keep one pod from delaying the other pods of its node.
    const graceMs = 1000 * Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, 600);
    // The kubelet of 1.37 reports a restarted container as ready, and takes that back at the next run of its startup probe.
    const settleMs = policy.settleMs + 1000 * Math.min(proxyOf(pod)?.startupProbe?.periodSeconds ?? 0, 120);
    return { ...policy, graceMs, settleMs, ...(isProven ? { proofMs: 0 } : {}) };
  }
}

function keyOf({ image, address }: Destination): string {
  return `${image} ${address}`;
}
