// One pod with Envoys, behind the same ports as a cluster, in virtual time. test/mesh moves real pods in the same way.
import {
  bridgePorts,
  type Container,
  type ContainerStatus,
  type Pod,
  proxyName,
  proxyOf,
  usualPolicy,
} from '../../../core/sidecar/handover/index.ts';
import { injectedPod } from '../../../core/sidecar/handover/testing/pod.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { asObject, type JsonObject } from '../../../core/std/json.ts';
import type { ClusterRequest, ClusterResponse } from '../../../ports/cluster.ts';
import type { PodHttp } from '../../../ports/pod-http.ts';
import type { MoveContext, PodMove } from '../move-context.ts';
import { ProvenProxies } from '../proven-proxies.ts';
import { RestartGate } from '../restart-gate.ts';
import { StartLimit } from '../start-limit.ts';
import type { Faults } from './faults.ts';
import { merged } from './merged.ts';
import { type Envoy, envoyAnswer, running, unpulled } from './simulated-envoy.ts';

const service = { metadata: { name: 'web' }, spec: { selector: { app: 'web' } } };
const ownAdminPort = 15000;
const imageOf = (pod: Pod): string | undefined => proxyOf(pod)?.image;

export class SimulatedPod {
  readonly #faults: Faults;
  readonly #envoys = new Map<number, Envoy>();
  readonly #statuses: { own: ContainerStatus; readonly bridges: ContainerStatus[] };
  #object: Pod = injectedPod('old');
  #nowMs = 0;
  #version = 1;
  #crashMs: number;
  /** The image that the kubelet knows, and when it sees the next one. */
  readonly #kubelet = { image: imageOf(this.#object), seesAtMs: Number.POSITIVE_INFINITY };
  /** How often the kubelet has ended the pod's own proxy while that accepted connections. */
  cuts = 0;

  constructor(faults: Faults = {}) {
    this.#faults = faults;
    this.#crashMs = faults.ownCrashesAtMs ?? Number.POSITIVE_INFINITY;
    if (faults.hasProbe)
      this.#object = injectedPod('old', { spec: { containers: [{ name: 'app', readinessProbe: {} }] } });
    this.#statuses = { own: running(proxyName, 1, this.#kubelet.image), bridges: [] };
    this.#start(ownAdminPort, 'istiod-old:15012');
  }

  /** The admin ports of the Envoys that accept connections. */
  get open(): readonly number[] {
    return [...this.#envoys].filter(([, { isOpen }]) => isOpen).map(([port]) => port);
  }

  get bridges(): number {
    return this.#statuses.bridges.length;
  }

  /** How often the pod's own proxy has started. */
  get starts(): number {
    return Number(this.#statuses.own.containerID?.split('-').at(-1));
  }

  /** Counts the changes of the pod. */
  get version(): number {
    return this.#version;
  }

  get metadata(): Pod['metadata'] {
    return this.#object.metadata;
  }

  get move(): PodMove {
    const destination = { revision: 'new', image: 'proxyv2:new', address: 'istiod-new:15012' };
    return { namespace: 'shop', name: this.#object.metadata.name, destination, injected: injectedPod('new') };
  }

  context(): MoveContext {
    const nowMs = (): number => this.#nowMs;
    const cluster = {
      send: (request: ClusterRequest) => Promise.resolve(this.#answer(request)),
      follow: () => {
        throw new Error('a move follows no resource');
      },
    };
    const sleep = (ms: number): Promise<void> => {
      this.#nowMs += ms;
      return Promise.resolve();
    };
    const gate = new RestartGate(cluster, 'shop', nowMs);
    const [proven, starts] = [new ProvenProxies(), new StartLimit()];
    return { cluster, gate, podHttp: this.#http, policy: usualPolicy, proven, starts, nowMs, sleep };
  }

  crashBridge(): void {
    for (const { name, state } of this.#statuses.bridges) if (state?.running !== undefined) this.#end(name, 137);
  }

  #read(): Pod {
    if (this.#nowMs >= (this.#faults.bridgeDiesAtMs ?? Number.POSITIVE_INFINITY)) this.crashBridge();
    if (this.#nowMs >= this.#crashMs) {
      this.#crashMs = Number.POSITIVE_INFINITY;
      this.#restartOwn();
    }
    this.#syncImage();
    const { own, bridges } = this.#statuses;
    const isUnready = this.#faults.isUnready?.(this.#nowMs, imageOf(this.#object)) === true;
    const isUnseen = this.#faults.kubeletLag?.isReported === true && this.#kubelet.image !== imageOf(this.#object);
    const conditions = [
      { type: 'Ready', status: isUnready ? 'False' : 'True' },
      { type: 'ContainersReady', status: 'True', observedGeneration: isUnseen ? 1 : 2 },
    ];
    const { end } = this.#faults;
    const status = {
      ...this.#object.status,
      ...(end !== undefined && this.#nowMs >= end.atMs && { phase: end.phase }),
      conditions,
      initContainerStatuses: [own],
      ephemeralContainerStatuses: bridges,
    };
    const metadata = { ...this.metadata, resourceVersion: String(this.#version), generation: 2 };
    // A strategic merge puts new containers first.
    const { ephemeralContainers } = this.#object.spec;
    const spec = {
      ...this.#object.spec,
      ...(ephemeralContainers && { ephemeralContainers: ephemeralContainers.toReversed() }),
    };
    return structuredClone({ ...this.#object, metadata, spec, status });
  }

  #answer({ method, path, body }: ClusterRequest): ClusterResponse {
    const { others = [] } = this.#faults;
    if (path.endsWith('/services')) return { status: 200, body: { items: others.length === 0 ? [] : [service] } };
    if (path.endsWith('/pods')) return { status: 200, body: { items: [this.#read(), ...others] } };
    const { resourceVersion = String(this.#version), ...metadata } = asObject(asObject(body)['metadata']);
    if (resourceVersion !== String(this.#version)) return { status: 409, body: {} };
    if (method === 'PATCH') this.#patch({ ...asObject(body), metadata });
    return { status: 200, body: this.#read() };
  }

  #patch(body: JsonObject): void {
    const before = imageOf(this.#object);
    this.#version++;
    this.#object = merged(this.#object as unknown as JsonObject, body) as unknown as Pod;
    const started = (this.#object.spec.ephemeralContainers ?? []).slice(this.bridges);
    for (const { name, image } of started) {
      const isMissing = image === this.#faults.missingImage;
      this.#statuses.bridges.push(isMissing ? unpulled(name, this.#faults.pullReason) : running(name, 1, image));
      if (!isMissing) this.#start(bridgePorts({ name }).admin, this.#faults.bridgeAddress ?? this.#address);
    }
    if (imageOf(this.#object) !== before) this.#kubelet.seesAtMs = this.#nowMs + (this.#faults.kubeletLag?.ms ?? 0);
    this.#syncImage();
  }

  #syncImage(): void {
    if (this.#nowMs < this.#kubelet.seesAtMs || this.#kubelet.image === imageOf(this.#object)) return;
    this.#kubelet.image = imageOf(this.#object);
    if (this.open.includes(ownAdminPort)) this.cuts++;
    this.#restartOwn();
  }

  #restartOwn(): void {
    this.#statuses.own = running(proxyName, this.starts + 1, this.#kubelet.image);
    this.#start(ownAdminPort, this.#address);
    if (this.#faults.isOwnBroken === true) this.#statuses.own = { ...this.#statuses.own, ready: false };
  }

  /** The control plane of a proxy that starts now. */
  get #address(): string {
    return this.#object.metadata.annotations?.['sidecar.istio.io/discoveryAddress'] ?? 'istiod-old:15012';
  }

  #start(port: number, address: string): void {
    const isDraining = this.#faults.isDrainLate === true && port === ownAdminPort && this.starts === 2;
    this.#envoys.set(port, { isOpen: true, isDraining, address, startedMs: this.#nowMs });
  }

  #end(name: string, exitCode: number): void {
    const index = this.#statuses.bridges.findIndex((each) => each.name === name);
    this.#statuses.bridges[index] = { name, state: { terminated: { exitCode } } };
    this.#envoys.delete(bridgePorts({ name }).admin);
  }

  readonly #http: PodHttp = async ({ port, path, beforeSend }) => {
    await beforeSend?.();
    if (this.#faults.isCut?.(port, this.#nowMs) === true) throw new TransientError('connection reset');
    if (path === '/quitquitquit') {
      const hasPort = (each: Container): boolean => Object.values(bridgePorts(each)).includes(port);
      const bridge = this.#object.spec.ephemeralContainers?.findLast(hasPort);
      if (bridge === undefined) this.#restartOwn();
      else this.#end(bridge.name, 0);
    }
    if (/^\/(?:quitquitquit|drain|healthz\/ready)$/.test(path)) return { status: 200, body: '' };
    const envoy = this.#envoys.get(port);
    if (envoy === undefined) throw new TransientError('connection refused');
    if (path === '/drain_listeners') envoy.isOpen = false;
    return { status: 200, body: envoyAnswer(envoy, path, this.#faults, this.#nowMs) };
  };
}
