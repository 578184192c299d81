// Limits how many pods of a Service restart their proxies at a time. If a pod is the only one of a Service, the Service publishes it
// meanwhile although it is not ready. It then publishes all of its pods, also those that a roll-out starts and ends. So that takes only seconds,
// and waits until no other pod starts or ends; `rollOutPolicy` delays later ones.
// An EndpointSlice of our own would publish only this pod, but Istio and kube-proxy choose by chance
// between it and the control plane's slice, which says that the pod is not ready.
import {
  isRestartPending,
  needsPublishing,
  type Pod,
  type RestartPermission,
  type Service,
} from '../../core/sidecar/handover/index.ts';
import { UsageError } from '../../core/std/errors.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readAt } from './pod-client.ts';
import { Publications, type RestoreOptions } from './publications.ts';
import { readPermission } from './read-permission.ts';

export type Permission =
  | Of<'now'>
  | { readonly kind: 'later'; readonly until: string; readonly busy?: string; readonly isLong?: true }
  /** `blocked`: another pod prevents the restart, and would prevent those of the whole workload. */
  | { readonly kind: 'never' | 'blocked'; readonly because: string };

/** How long a pod waits for another one of its Service that starts or ends, or that another call restarts. */
const otherMs = 5 * 60_000;
/** How long a pod waits in total while a roll-out replaces the other pods. */
const rollOutMs = 2 * 60 * 60_000;

type Of<Kind> = Extract<RestartPermission, { readonly kind: Kind }>;

export class RestartGate {
  readonly #cluster: Cluster;
  readonly #namespace: string;
  readonly #nowMs: () => number;
  readonly #restarting = new Set<string>();
  /** The pods that others of this call wait for, so that these need not list all pods meanwhile. By the name of the waiting pod. */
  readonly #blocked = new Map<string, Of<'later'>>();
  /** Since when pods wait for another one, by name, or for their endpoints. */
  readonly #waiting = new Map<string, number>();
  /** The other pod that each pod has waited for last. */
  readonly #awaited = new Map<string, string>();
  readonly #published: Publications;
  #lastDecision: Promise<unknown> = Promise.resolve();

  constructor(cluster: Cluster, namespace: string, nowMs: () => number) {
    this.#cluster = cluster;
    this.#namespace = namespace;
    this.#nowMs = nowMs;
    this.#published = new Publications(cluster, namespace, nowMs);
  }

  /** Asks whether the pod's own proxy may restart now. After `now`, call `leave` when it has, and `finish` at the end of the move. */
  enter(pod: Pod, isRescue = false): Promise<Permission> {
    // One pod after the other, so that two pods never publish the same Service.
    const permission = this.#lastDecision.then(() => this.#decide(pod, isRescue));
    this.#lastDecision = permission.catch(() => undefined);
    return permission;
  }

  async #decide(pod: Pod, isRescue: boolean): Promise<Permission> {
    const { name } = pod.metadata;
    // A pod that asks again has not restarted. Two such pods could otherwise wait for each other.
    this.#restarting.delete(name);
    const blocked = this.#blocked.get(name);
    if (blocked !== undefined && (this.#restarting.has(blocked.busy) || this.#nowMs() < (blocked.untilMs ?? 0)))
      return blocked;
    const request = { namespace: this.#namespace, restarting: this.#restarting, nowMs: this.#nowMs, isRescue };
    const { permission, services } = await readPermission(this.#cluster, pod, request);
    if (permission.kind === 'never') return permission;
    if (permission.kind === 'alone') return await this.#waitForOther(name, permission);
    if (permission.kind === 'publish') return await this.#publish(name, permission.services);
    if (permission.kind === 'later' && permission.untilMs !== undefined)
      return await this.#waitForAvailable(name, permission);
    if (permission.kind === 'later') return this.#waitForRestart(name, permission);
    const pending = await this.#published.findPending(name);
    if (pending !== undefined) return await this.#waitForEndpoints(name, pending);
    await this.#published.renew(name, services);
    this.#restarting.add(name);
    return permission;
  }

  async #waitForEndpoints(pod: string, service: Service): Promise<Permission> {
    if (this.#mayWait(`${pod} endpoints`)) return publishing([service]);
    await this.#published.restore(pod);
    return { kind: 'blocked', because: `the EndpointSlices of Service ${service.metadata.name} are not updated` };
  }

  /** A Service that already publishes the pod would publish the other one too. That one may need a move of its own to get ready. */
  async #waitForOther(pod: string, { service, other }: Of<'alone'>): Promise<Permission> {
    await this.#published.restore(pod);
    if (this.#awaited.get(pod) !== other) this.#waiting.delete(pod);
    this.#awaited.set(pod, other);
    if (this.#mayWait(pod) && this.#mayWait(`${pod} roll-out`, rollOutMs))
      return { kind: 'later', until: `${other} has started or ended`, isLong: true };
    const because = `no other pod of ${service} can take its requests, and ${other} is still starting, ending or moving`;
    return { kind: 'blocked', because };
  }

  /** The restarts of this call end by themselves. Others are known only from an annotation, which the owner of a pod can renew. */
  #waitForRestart(pod: string, later: Of<'later'>): Permission {
    this.#blocked.set(pod, later);
    if (this.#restarting.has(later.busy)) this.#waiting.delete(pod);
    else if (!this.#mayWait(pod)) return { kind: 'blocked', because: `the proxy of ${later.busy} is still restarting` };
    return later;
  }

  /** Keeps the answer for up to five minutes, so that a waiting pod does not list the namespace at each poll. */
  async #waitForAvailable(pod: string, later: Of<'later'>): Promise<Permission> {
    await this.#published.restore(pod);
    for (const key of [pod, `${pod} endpoints`]) this.#waiting.delete(key);
    const waiting = { ...later, untilMs: Math.min(later.untilMs ?? 0, this.#nowMs() + otherMs), isLong: true } as const;
    this.#blocked.set(pod, waiting);
    if (this.#mayWait(`${pod} roll-out`, rollOutMs)) return waiting;
    return { kind: 'blocked', because: `${later.busy} is still within its minReadySeconds` };
  }

  /** The time begins with the first call for a pod. */
  #mayWait(pod: string, limitMs = otherMs): boolean {
    if (!this.#waiting.has(pod)) this.#waiting.set(pod, this.#nowMs());
    return this.#nowMs() - (this.#waiting.get(pod) ?? 0) < limitMs;
  }

  /**
   * Call it repeatedly when the pod is ready after the restart. The next pod of the same Services may restart its proxy then. The Services of this
   * one are restored as soon as the control plane knows that the pod is ready; before, it would remove the pod from them.
   */
  async leave(pod: string): Promise<void> {
    this.#restarting.delete(pod);
    if (await this.#published.isServing(pod)) await this.#published.restore(pod);
  }

  /**
   * If the pod has to stay published, a later call restores its Services. `failed`: its bridge has ended, whatever its status says.
   * `interrupted`: the pod may still be ready, although the kubelet is about to restart its proxy.
   */
  async finish(pod: string, how?: 'failed' | 'interrupted'): Promise<void> {
    this.#restarting.delete(pod);
    this.#awaited.delete(pod);
    this.#blocked.delete(pod);
    for (const key of [pod, `${pod} endpoints`, `${pod} roll-out`]) this.#waiting.delete(key);
    if (!this.#published.has(pod)) return;
    const found = await readAt<Pod>(this.#cluster, `/api/v1/namespaces/${this.#namespace}/pods/${pod}`);
    const isNeeded = found && (needsPublishing(found) || (how === 'interrupted' && isRestartPending(found)));
    if (how === 'failed' || !isNeeded) await this.#published.restore(pod);
  }

  /** Call it repeatedly while the old proxy ends. Its preStop hook can take longer than the delay of roll-outs. */
  async keep(pod: string): Promise<void> {
    await this.#published.keepRenewed(pod);
  }

  publishes(pod: string): boolean {
    return this.#published.has(pod);
  }

  /** Another call has taken over the pod, and restores its Services. */
  disown(pod: string): void {
    this.#published.forget(pod);
  }

  /** See `Publications.restoreAll`. */
  async restoreAll(options?: RestoreOptions): Promise<void> {
    await this.#published.restoreAll(options);
  }

  /** The next call of `enter` finds the Services changed, unless something has changed them back. */
  async #publish(pod: string, services: readonly Service[]): Promise<Permission> {
    const only = `no other pod can take its requests to Service ${services[0]?.metadata.name}, `;
    if (this.#published.hasFailed(pod)) return await this.#published.restore(pod).then(() => publishing(services));
    if (this.#published.has(pod))
      return { kind: 'never', because: `${only}and something has reverted its publishNotReadyAddresses` };
    try {
      await this.#published.publish(pod, services);
      return publishing(services);
    } catch (error) {
      if (error instanceof UsageError)
        return { kind: 'never', because: `${only}which cannot be changed: ${error.message}` };
      await this.#published.restore(pod);
      throw error;
    }
  }
}

function publishing([service]: readonly Service[]): Permission {
  return { kind: 'later', until: `Service ${service?.metadata.name} publishes the pod` };
}
