// The Services that a call has changed so that they publish a pod which is not ready.
import {
  isPublishing,
  mayBeMoving,
  needsRenewal,
  publishedFor,
  publishingPatch,
  renewalMs,
  restoringPatch,
  type Service,
} from '../../core/sidecar/handover/index.ts';
import type { Cluster } from '../../ports/cluster.ts';
import { readIsPublished, readIsServing } from './endpoints.ts';
import { leanPod, leanService } from './lean-objects.ts';
import { listAt } from './list-at.ts';
import { patchAt } from './pod-client.ts';

/** The time in which the control plane learns of a changed Service. */
const settleMs = 1000;

export interface RestoreOptions {
  /** The name of a pod. Default: all pods. */
  readonly only?: string;
  /** Lists Services and pods instead of the usual connection. */
  readonly reader?: Cluster;
}

export class Publications {
  readonly #cluster: Cluster;
  readonly #namespace: string;
  readonly #nowMs: () => number;
  /** By the name of the pod. */
  readonly #published = new Map<
    string,
    { readonly services: readonly Service[]; readonly sinceMs: number; readMs?: number }
  >();
  /** Services whose change has failed. It may still have had its effect, or another call may have changed them. */
  readonly #unsure = new WeakSet<Service>();

  constructor(cluster: Cluster, namespace: string, nowMs: () => number) {
    this.#cluster = cluster;
    this.#namespace = namespace;
    this.#nowMs = nowMs;
  }

  has(pod: string): boolean {
    return this.#published.has(pod);
  }

  /** Whether a change has failed, and `restore` has not succeeded since. */
  hasFailed(pod: string): boolean {
    return this.#published.get(pod)?.services.some((each) => this.#unsure.has(each)) === true;
  }

  forget(pod: string): void {
    this.#published.delete(pod);
  }

  /** After an error, `restore` restores the Services that were changed. */
  async publish(pod: string, services: readonly Service[]): Promise<void> {
    const changed: Service[] = [];
    this.#published.set(pod, { services: changed, sinceMs: this.#nowMs() });
    for (const service of services) {
      changed.push(service);
      this.#unsure.add(service);
      await this.#change(service, publishingPatch(service, pod, this.#nowMs()));
      this.#unsure.delete(service);
    }
  }

  /** A Service whose change has not taken effect yet. After an outage of the API server, its controller can lag for a minute. */
  async findPending(pod: string): Promise<Service | undefined> {
    const { services = [], sinceMs = 0 } = this.#published.get(pod) ?? {};
    if (this.#nowMs() - sinceMs < settleMs) return services[0];
    for (const each of services) if (!(await readIsPublished(this.#cluster, this.#namespace, each, pod))) return each;
    return undefined;
  }

  /** @param services all of the namespace, as they are now */
  async renew(pod: string, services: readonly Service[]): Promise<void> {
    for (const service of services.filter((each) => needsRenewal(each, pod, this.#nowMs())))
      await this.#change(service, publishingPatch(service, pod, this.#nowMs()));
  }

  /** As `renew`, but reads the Services, and does so only now and then. */
  async keepRenewed(pod: string): Promise<void> {
    const published = this.#published.get(pod);
    if (published === undefined || this.#nowMs() - (published.readMs ?? published.sinceMs) < renewalMs) return;
    await this.renew(pod, await listAt(this.#cluster, this.#path('services'), leanService));
    published.readMs = this.#nowMs();
  }

  /** Whether the endpoints of all its Services say that the pod is ready. */
  async isServing(pod: string): Promise<boolean> {
    const { services = [] } = this.#published.get(pod) ?? {};
    for (const each of services) if (!(await readIsServing(this.#cluster, this.#namespace, each, pod))) return false;
    return true;
  }

  async restore(pod: string): Promise<void> {
    for (const service of this.#published.get(pod)?.services ?? [])
      if (await this.#isChangedFor(service, pod)) {
        // If the answer is lost, the Service may publish the next pod before this is repeated.
        this.#unsure.add(service);
        await this.#change(service, restoringPatch);
      }
    this.#published.delete(pod);
  }

  async #isChangedFor(service: Service, pod: string): Promise<boolean> {
    if (!this.#unsure.has(service)) return true;
    const all = await listAt(this.#cluster, this.#path('services'), leanService);
    return all.some((each) => each.metadata.name === service.metadata.name && isPublishing(each, pod));
  }

  /** Restores Services that an interrupted call has left changed. Those of a moving pod wait for the end of its move. */
  async restoreAll({ only, reader = this.#cluster }: RestoreOptions = {}): Promise<void> {
    const all = await listAt(reader, this.#path('services'), leanService);
    const changed = all.filter((each) => isPublishing(each, only));
    if (changed.length === 0) return;
    const pods = await listAt(reader, this.#path('pods'), leanPod);
    for (const [name = '', services] of Map.groupBy(changed, publishedFor)) {
      const pod = pods.find(({ metadata }) => metadata.name === name);
      if (pod === undefined || !mayBeMoving(pod))
        for (const service of services) await this.#change(service, restoringPatch);
      else {
        const { services: known = [] } = this.#published.get(name) ?? {};
        this.#published.set(name, { services: [...known, ...services], sinceMs: this.#nowMs() });
      }
    }
  }

  async #change({ metadata }: Service, patch: object): Promise<void> {
    await patchAt(this.#cluster, this.#path(`services/${metadata.name}`), patch);
  }

  #path(rest: string): string {
    return `/api/v1/namespaces/${this.#namespace}/${rest}`;
  }
}
