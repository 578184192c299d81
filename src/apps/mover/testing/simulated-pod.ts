// One pod with Envoys, behind the same ports as a cluster, in virtual time. test/mesh moves real pods in the same way.
import {
  bridgePorts,
  type Container,
  type ContainerStatus,
  type Pod,
  proxyName,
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

interface Envoy {
  isOpen: boolean;
  readonly address: string;
  readonly startedMs: number;
}

const service = { metadata: { name: 'web' }, spec: { selector: { app: 'web' } } };
const bootMs = 1000;
const ownAdminPort = 15000;

export class SimulatedPod {
  readonly #faults: Faults;
  readonly #envoys = new Map<number, Envoy>();
  readonly #statuses: { own: ContainerStatus; readonly bridges: ContainerStatus[] };
  #object: Pod = injectedPod('old');
  #nowMs = 0;
  #version = 1;
  #crashMs: number;

  constructor(faults: Faults = {}) {
    this.#faults = faults;
    this.#crashMs = faults.ownCrashesAtMs ?? Number.POSITIVE_INFINITY;
    if (faults.hasProbe)
      this.#object = injectedPod('old', { spec: { containers: [{ name: 'app', readinessProbe: {} }] } });
    this.#statuses = { own: running(proxyName, 1), bridges: [] };
    this.#start(ownAdminPort, 'istiod-old:15012');
  }

  /** The admin ports of the Envoys that accept connections. */
  get open(): readonly number[] {
    return [...this.#envoys].filter(([, { isOpen }]) => isOpen).map(([port]) => port);
  }

  get bridges(): number {
    return this.#statuses.bridges.length;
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

  #read(): Pod {
    if (this.#nowMs >= (this.#faults.bridgeDiesAtMs ?? Number.POSITIVE_INFINITY))
      for (const { name, state } of this.#statuses.bridges) if (state?.running !== undefined) this.#end(name, 137);
    if (this.#nowMs >= this.#crashMs) {
      this.#crashMs = Number.POSITIVE_INFINITY;
      this.#restartOwn();
    }
    const { own, bridges } = this.#statuses;
    const isUnready = this.#faults.isUnready?.(this.#nowMs, imageOf(this.#object)) === true;
    const conditions = [{ type: 'Ready', status: isUnready ? 'False' : 'True' }];
    const status = {
      ...this.#object.status,
      ...(this.#faults.end !== undefined && this.#nowMs >= this.#faults.end.atMs
        ? { phase: this.#faults.end.phase }
        : {}),
      conditions,
      initContainerStatuses: [own],
      ephemeralContainerStatuses: bridges,
    };
    const metadata = { ...this.metadata, resourceVersion: String(this.#version) };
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
    for (const { name } of started) {
      this.#statuses.bridges.push(running(name, 1));
      this.#start(bridgePorts({ name }).admin, this.#faults.bridgeAddress ?? this.#address);
    }
    if (imageOf(this.#object) !== before) this.#restartOwn();
  }

  #restartOwn(): void {
    this.#statuses.own = running(proxyName, Number(this.#statuses.own.containerID?.split('-').at(-1)) + 1);
    this.#start(ownAdminPort, this.#address);
    if (this.#faults.isOwnBroken === true) this.#statuses.own = { ...this.#statuses.own, ready: false };
  }

  /** The control plane of a proxy that starts now. */
  get #address(): string {
    return this.#object.metadata.annotations?.['sidecar.istio.io/discoveryAddress'] ?? 'istiod-old:15012';
  }

  #start(port: number, address: string): void {
    this.#envoys.set(port, { isOpen: true, address, startedMs: this.#nowMs });
  }

  #end(name: string, exitCode: number): void {
    const index = this.#statuses.bridges.findIndex((each) => each.name === name);
    this.#statuses.bridges[index] = { name, state: { terminated: { exitCode } } };
    this.#envoys.delete(bridgePorts({ name }).admin);
  }

  readonly #http: PodHttp = ({ port, path }) => {
    if (this.#faults.isCut?.(port, this.#nowMs) === true) throw new TransientError('connection reset');
    if (path === '/quitquitquit') {
      const bridge = this.#object.spec.ephemeralContainers?.findLast((each) => bridgePorts(each).status === port);
      if (bridge === undefined) this.#restartOwn();
      else this.#end(bridge.name, 0);
      return Promise.resolve({ status: 200, body: '' });
    }
    const envoy = this.#envoys.get(port);
    if (envoy === undefined) throw new TransientError('connection refused');
    if (path === '/drain_listeners') envoy.isOpen = false;
    return Promise.resolve({ status: 200, body: this.#envoyAnswer(envoy, path) });
  };

  #envoyAnswer({ address, startedMs, isOpen }: Envoy, path: string): string {
    if (path === '/server_info')
      return JSON.stringify({ node: { metadata: { PROXY_CONFIG: { discoveryAddress: address } } } });
    const { active = 0, pooledUntilMs = 0 } = this.#faults;
    const [host, total] = ['inbound|80||::10.0.0.1:80', Math.floor(Math.min(this.#nowMs, pooledUntilMs) / 10_000)];
    if (path.startsWith('/clusters')) return `${host}::rq_active::${active}\n${host}::rq_total::${total}\n`;
    if (!path.startsWith('/stats') || this.#nowMs - startedMs < bootMs) return '';
    const clusters = this.#faults.isRejected === true && address === 'istiod-new:15012' ? 'rejected' : 'success';
    const ready = `cluster_manager.cds.update_${clusters}: 1\nlistener_manager.lds.update_success: 1\nlistener_manager.workers_started: 1\nserver.state: 0\n`;
    return isOpen ? ready : `${ready}listener_manager.listener_stopped: 3\n`;
  }
}

function running(name: string, start: number): ContainerStatus {
  return { name, containerID: `${name}-${start}`, ready: true, state: { running: {} } };
}

function imageOf({ spec }: Pod): string | undefined {
  return spec.initContainers?.find(({ name }: Container) => name === proxyName)?.image;
}
