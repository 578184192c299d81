// Which proxies have proved to work in this call. Only the first pod has to wait for the proof that a proxy runs,
// and only the first pod of each workload for the proof that its application works with it.
import {
  type Destination,
  type HandoverPolicy,
  isOriginal,
  type Pod,
  proxyOf,
  recordOf,
  trialMs,
} from '../../core/sidecar/handover/index.ts';
import { controllerKey } from '../../core/workload/index.ts';

/** The part of a `PodMove` that matters here. */
interface Route {
  readonly namespace: string;
  readonly destination: Destination;
  readonly isRescue?: boolean;
}

/** A mover runs for months. A workload that it has forgotten only has another trial. */
const mostWorkloads = 20_000;

export class ProvenProxies {
  readonly #keys = new Set<string>();
  readonly #workloads = new Set<string>();

  add(proxy: Destination): void {
    this.#keys.add(keyOf(proxy));
  }

  delete(proxy: Destination): void {
    this.#keys.delete(keyOf(proxy));
  }

  /** The pod has moved, and has stayed ready. */
  addWorkload(pod: Pod, route: Route): void {
    if (this.#workloads.size >= mostWorkloads) this.#workloads.clear();
    if (this.needsTrial(pod, route)) this.#workloads.add(workloadKeyOf(pod, route));
  }

  /** The way back waits for no trial. */
  needsTrial(pod: Pod, route: Route): boolean {
    return route.isRescue !== true && trialMs(pod) > 0 && !this.#workloads.has(workloadKeyOf(pod, route));
  }

  /** A pod that goes back had this proxy before, which is proof enough. */
  policyFor(pod: Pod, route: Route, policy: HandoverPolicy): HandoverPolicy {
    const { destination } = route;
    const isProven = this.#keys.has(keyOf(destination)) || isOriginal(recordOf(pod), destination);
    // The limits keep one pod from delaying the other pods of its node.
    const graceMs = 1000 * Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, 600);
    // The kubelet of 1.37 reports a restarted container as ready, and takes that back at the next run of its startup probe.
    const settleMs = policy.settleMs + 1000 * Math.min(proxyOf(pod)?.startupProbe?.periodSeconds ?? 0, 120);
    const trial = this.needsTrial(pod, route) ? { trialMs: trialMs(pod) } : {};
    return { ...policy, graceMs, settleMs, ...trial, ...(isProven ? { proofMs: 0 } : {}) };
  }
}

function keyOf({ image, address }: Destination): string {
  return `${image} ${address}`;
}

function workloadKeyOf({ metadata }: Pod, { namespace, destination }: Route): string {
  return `${namespace}/${controllerKey(metadata) ?? metadata.name} ${keyOf(destination)}`;
}
