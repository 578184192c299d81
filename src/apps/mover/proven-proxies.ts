// Which proxies have proved to work in this call. Only the first pod has to wait for the proof that a proxy runs,
// and only the first pod of each workload for the proof that its application works with it.
import {
  type Destination,
  type HandoverPolicy,
  isOriginal,
  longestGraceSeconds,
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

/** The configuration of a revision can change, so a later pod of the workload has another trial. */
const trialLastsMs = 10 * 60_000;

export class ProvenProxies {
  readonly #keys = new Set<string>();
  /** The last trial that each workload has passed, oldest first. */
  readonly #trials = new Map<string, { readonly proxy: string; readonly untilMs: number }>();

  add(proxy: Destination): void {
    this.#keys.add(keyOf(proxy));
  }

  delete(proxy: Destination): void {
    this.#keys.delete(keyOf(proxy));
  }

  /** The way back waits for no trial. */
  needsTrial(pod: Pod, route: Route, nowMs: number): boolean {
    const passed = this.#trials.get(workloadKeyOf(pod, route));
    const isProven = passed?.proxy === keyOf(route.destination) && nowMs < passed.untilMs;
    return route.isRescue !== true && trialMs(pod) > 0 && !isProven;
  }

  /** Returns how long the trial of the pod takes; 0 if it has none. A move to another proxy ends the proof of the workload. */
  beginMove(pod: Pod, route: Route, nowMs: number): number {
    const key = workloadKeyOf(pod, route);
    if (this.#trials.get(key)?.proxy !== keyOf(route.destination)) this.#trials.delete(key);
    return this.needsTrial(pod, route, nowMs) ? trialMs(pod) : 0;
  }

  passTrial(pod: Pod, route: Route, nowMs: number): void {
    for (const [key, { untilMs }] of this.#trials) {
      if (untilMs > nowMs) break;
      this.#trials.delete(key);
    }
    this.forgetTrial(pod, route);
    this.#trials.set(workloadKeyOf(pod, route), { proxy: keyOf(route.destination), untilMs: nowMs + trialLastsMs });
  }

  forgetTrial(pod: Pod, route: Route): void {
    this.#trials.delete(workloadKeyOf(pod, route));
  }

  /** A pod that goes back had this proxy before, which is proof enough. */
  policyFor(pod: Pod, { destination, isRescue = false }: Route, policy: HandoverPolicy): HandoverPolicy {
    const isProven = this.#keys.has(keyOf(destination)) || (isRescue && isOriginal(recordOf(pod), destination));
    // The limits keep one pod from delaying the other pods of its node.
    const graceMs = 1000 * Math.min(pod.spec.terminationGracePeriodSeconds ?? 30, longestGraceSeconds);
    // The kubelet of 1.37 reports a restarted container as ready, and takes that back at the next run of its startup probe.
    const settleMs = policy.settleMs + 1000 * Math.min(proxyOf(pod)?.startupProbe?.periodSeconds ?? 0, 120);
    const endMs = policy.endMs + Math.min(graceMs, outerHookMs(pod));
    return { ...policy, graceMs, endMs, settleMs, ...(isProven ? { proofMs: 0 } : {}) };
  }
}

/** The kubelet waits for these hooks also if the container has ended. No agent would answer the application's probes meanwhile. */
export function outerHookMs(pod: Pod): number {
  const { sleep, httpGet } = proxyOf(pod)?.lifecycle?.preStop ?? {};
  return httpGet === undefined ? 1000 * (sleep?.seconds ?? 0) : Number.POSITIVE_INFINITY;
}

function keyOf({ image, address }: Destination): string {
  return `${image} ${address}`;
}

function workloadKeyOf({ metadata }: Pod, { namespace }: Route): string {
  return `${namespace}/${controllerKey(metadata) ?? metadata.name}`;
}
