// A Deployment in a namespace of its own, under real controllers. Its pods get no node, so this file reports them as ready.
import { setTimeout as delay } from 'node:timers/promises';
import { sendTo } from '../../src/apps/mover/pod-client.ts';
import { isPodReady, type Pod } from '../../src/core/sidecar/handover/index.ts';
import { ownerOf, replacedKey } from '../../src/core/workload/index.ts';
import type { Cluster, Follower } from '../../src/ports/cluster.ts';
import { injectedBy } from './fake-injector.ts';
import { until } from './kube.ts';

export interface Shape {
  readonly replicas: number;
  readonly budget?: object | undefined;
  readonly spec?: object;
  readonly podSpec?: object;
}

const labels = { app: 'web' };
const selector = { matchLabels: labels };

export class FakeWorkload {
  readonly cluster: Cluster;
  readonly namespace: string;
  readonly path: string;
  readonly podsPath: string;
  desired = 0;
  /** The fewest ready pods that the watch has shown since `start` returned. */
  fewestReady = 0;
  /** The same, only after deletions of pods that the mover has released. */
  fewestByMover = Number.POSITIVE_INFINITY;
  /** While it is set, new pods do not become ready. */
  isStalled = false;
  /** The events of the watch, to show which deletion left too few pods. */
  readonly trace: string[] = [];
  readonly #watched = new Map<string | undefined, Pod>();
  #follower: Follower | undefined;

  constructor(cluster: Cluster, namespace: string) {
    this.cluster = cluster;
    this.namespace = namespace;
    this.path = `/apis/apps/v1/namespaces/${namespace}/deployments/web`;
    this.podsPath = `/api/v1/namespaces/${namespace}/pods`;
  }

  /** Afterwards all pods are ready with the revision `a`, and new pods get `b`. */
  async start({ replicas, budget, spec, podSpec }: Shape): Promise<void> {
    const { cluster, namespace } = this;
    const body = { metadata: { name: namespace, labels: { 'istio.io/rev': 'a' } } };
    await sendTo(cluster, { method: 'POST', path: '/api/v1/namespaces', body });
    this.#watch();
    this.desired = replicas;
    const containers = [{ name: 'app', image: 'example.test/app:1' }];
    const template = { metadata: { labels }, spec: { schedulerName: 'none', containers, ...podSpec } };
    const pace = { progressDeadlineSeconds: 60, strategy: { rollingUpdate: { maxUnavailable: 0 } } };
    if (budget !== undefined) await this.create('apis/policy/v1', 'poddisruptionbudgets', { selector, ...budget });
    await this.create('apis/apps/v1', 'deployments', { replicas, selector, template, ...pace, ...spec });
    // Under load, a ReplicaSet may first create too many pods, and then delete a ready one.
    await until(`the pods of ${namespace}`, () => this.#watched.size === replicas && this.#countReady() === replicas);
    this.fewestReady = replicas;
    await this.patch(`/api/v1/namespaces/${namespace}`, { metadata: { labels: { 'istio.io/rev': 'b' } } });
  }

  stop(): void {
    this.#follower?.stop();
    this.#watched.clear();
  }

  async create(api: string, plural: string, spec: object): Promise<void> {
    const path = `/${api}/namespaces/${this.namespace}/${plural}`;
    await sendTo(this.cluster, { method: 'POST', path, body: { metadata: { name: 'web' }, spec } });
  }

  async patch(path: string, body: object): Promise<void> {
    await sendTo(this.cluster, { method: 'PATCH', path, body, contentType: 'application/merge-patch+json' });
  }

  async scale(replicas: number): Promise<void> {
    this.desired = replicas;
    await this.patch(this.path, { spec: { replicas } });
  }

  /** An earlier version is a rollback. The first one is null. */
  async deploy(version: string | null): Promise<void> {
    await this.patch(this.path, { spec: { template: { metadata: { annotations: { version } } } } });
  }

  async remove(propagationPolicy: string): Promise<void> {
    this.desired = 0;
    await sendTo(this.cluster, { method: 'DELETE', path: `${this.path}?propagationPolicy=${propagationPolicy}` });
  }

  async pods(): Promise<readonly Pod[]> {
    const list = await sendTo<{ readonly items: readonly Pod[] }>(this.cluster, { method: 'GET', path: this.podsPath });
    return list?.items ?? [];
  }

  /** Whether exactly the desired pods exist: ready, with this revision and one owner, and without a record. */
  async hasConverged(revision: string): Promise<boolean> {
    const pods = await this.pods();
    const owners = new Set(pods.map((pod) => ownerOf(pod)?.name));
    const isSettled = (pod: Pod) => isPodReady(pod) && injectedBy(pod) === revision && !hasRecord(pod);
    return pods.length === this.desired && pods.every(isSettled) && owners.size <= 1 && !owners.has(undefined);
  }

  async setReady({ metadata }: Pod, status: 'True' | 'False'): Promise<void> {
    const conditions = [{ type: 'Ready', status, lastTransitionTime: new Date().toISOString() }];
    await this.patch(`${this.podsPath}/${metadata.name}/status`, { status: { phase: 'Running', conditions } });
  }

  #watch(): void {
    const resource = { group: '', version: 'v1', plural: 'pods', namespace: this.namespace };
    this.#follower = this.cluster.follow(resource, 'objects', {
      put: (object) => {
        const pod = object as Pod;
        if (!this.#watched.has(pod.metadata.uid)) void this.#startPod(pod);
        this.#watched.set(pod.metadata.uid, pod);
        this.trace.push(`${pod.metadata.name} ready=${isPodReady(pod)} record=${hasRecord(pod)}`);
      },
      remove: (uid) => {
        this.trace.push(`${this.#watched.get(uid)?.metadata.name} deleted, of ${this.#countReady()} ready`);
        const pod = this.#watched.get(uid);
        this.#watched.delete(uid);
        if (pod !== undefined && hasRecord(pod)) this.fewestByMover = Math.min(this.fewestByMover, this.#countReady());
        this.fewestReady = Math.min(this.fewestReady, this.#countReady());
      },
    });
  }

  async #startPod(pod: Pod): Promise<void> {
    do await delay(200);
    while (this.isStalled && this.#watched.has(pod.metadata.uid));
    if (this.#watched.has(pod.metadata.uid)) await this.setReady(pod, 'True');
  }

  #countReady(): number {
    return [...this.#watched.values()].filter(isPodReady).length;
  }
}

export function hasRecord({ metadata }: Pod): boolean {
  return metadata.annotations?.[replacedKey] !== undefined;
}
