// Observes the proxies of a pod: their containers in the pod's status, and Envoy's answers on its admin port.
import {
  bridgePorts,
  bridgeStatusOf,
  bridgesOf,
  type Container,
  type ContainerStatus,
  controlPlaneOf,
  countsRequests,
  type Destination,
  type EnvoyFacts,
  envoyQuery,
  type HandoverFacts,
  imageFacts,
  isDrained,
  isMixedProxy,
  isRestartPending,
  lingerMsOf,
  type Pod,
  type ProxyFacts,
  proxyName,
  proxyOf,
  proxyStatusOf,
  readEnvoy,
  usualPorts,
} from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { isRepeatedPull } from '../../core/workload/index.ts';
import type { PodClient } from './pod-client.ts';
import { TrafficWatch } from './traffic-watch.ts';

/** Sends a request to a port of the pod and returns the body. @throws TransientError */
export type PodPorts = PodClient['request'];

export function adminPortOf(container: string): number {
  return container === proxyName ? usualPorts.proxyAdminPort : bridgePorts({ name: container }).admin;
}

export class Observer {
  readonly #ports: PodPorts;
  readonly #destination: Destination;
  /** The last answer of each Envoy, by the ID of its container. */
  readonly #answers = new Map<string, Answer>();
  readonly #nowMs: () => number;
  /** Since when proxies are ready, by the ID of their container. */
  readonly #readySince = new Map<string, number>();
  readonly #traffic: TrafficWatch;
  #failedPulls = { report: '', sinceMs: 0 };

  constructor(ports: PodPorts, destination: Destination, nowMs: () => number) {
    this.#ports = ports;
    this.#destination = destination;
    this.#nowMs = nowMs;
    this.#traffic = new TrafficWatch((name, ...rest) => ports('GET', adminPortOf(name), ...rest), nowMs);
  }

  /** The pod's own proxy and the bridges that have not ended. */
  async observe(pod: Pod): Promise<Omit<HandoverFacts, 'failure'>> {
    const ownStatus = proxyStatusOf(pod);
    const own = await this.#proxy(pod, proxyOf(pod) ?? { name: proxyName }, ownStatus);
    const bridges = await Promise.all(
      bridgesOf(pod).map((each) => this.#proxy(pod, each, bridgeStatusOf(pod, each.name))),
    );
    // If two proxies are silent, port forwarding has probably failed, and the bridge still serves.
    if (!own.isOpen && isSilent(own) && bridges.some(isSilent))
      throw new TransientError("the pod's proxies do not answer");
    // The bridge answers the probes of the pod's own proxy too, so both Envoy and the kubelet have to report it as ready.
    const isReady = own.isReady && ownStatus?.ready === true && ownStatus.started !== false;
    const image = imageFacts(pod);
    const isNew = own.isNew && !isDrained(pod) && image.isOutdated !== true;
    const readyMs = this.#readyMs(ownStatus, isReady);
    const isMixed = isMixedProxy(pod, this.#destination, this.#answers.get(ownStatus?.containerID ?? '')?.controlPlane);
    const isPending = isRestartPending(pod);
    const state = { isReady, readyMs, isNew, isMixed, isPending, isClosing: isDrained(pod) && !isPending };
    return { own: { ...own, ...image, ...state }, bridges, failedPullMs: this.#failedPullMs(pod) };
  }

  #failedPullMs(pod: Pod): number | undefined {
    const reasons = bridgesOf(pod).map(({ name }) => bridgeStatusOf(pod, name)?.state?.waiting?.reason ?? '');
    const report = reasons.filter(isRepeatedPull).join();
    if (report !== this.#failedPulls.report) this.#failedPulls = { report, sinceMs: this.#nowMs() };
    return report === '' ? undefined : this.#nowMs() - this.#failedPulls.sinceMs;
  }

  /** Counts from the last time when it was not ready. */
  #readyMs({ containerID = '' }: Partial<ContainerStatus> = {}, isReady: boolean): number {
    const nowMs = this.#nowMs();
    const sinceMs = (isReady ? this.#readySince.get(containerID) : undefined) ?? nowMs;
    this.#readySince.set(containerID, sinceMs);
    return nowMs - sinceMs;
  }

  async #proxy(pod: Pod, { name, image }: Container, status: ContainerStatus | undefined): Promise<ProxyFacts> {
    const envoy = status?.state?.running === undefined ? undefined : await this.#envoy(name, status);
    const { isReady = false, isOpen = true, hasRejected = false, wasSlow = false, silentMs } = envoy ?? {};
    const isDraining = envoy?.isDraining === true;
    // If the pod's own proxy hangs, the move must still restart it when the bridge dies.
    const mayGuess = name === proxyName || silentMs === undefined;
    const traffic = isOpen
      ? { active: 0, quietMs: 0 }
      : await this.#traffic.read(name, mayGuess, lingerMsOf(pod), countsRequests(pod, name));
    const address = envoy?.controlPlane ?? this.#destination.address;
    const isNew = image === this.#destination.image && address === this.#destination.address;
    const state = { isReady, isServing: isReady || hasRejected, hasRejected, isOpen, wasSlow, isDraining, silentMs };
    const container = { isWaiting: status?.state?.running === undefined, problem: problemOf(status) };
    return { name, isNew, ...state, readyMs: this.#readyMs(status, isReady), ...traffic, ...container };
  }

  /**
   * Undefined if Envoy has not answered yet. Later failures of the network say nothing about it, so the last answer counts. Once it has had its
   * configuration, it stays ready until its container ends.
   */
  async #envoy(name: string, { containerID = '', ready }: ContainerStatus): Promise<Answer | undefined> {
    const port = adminPortOf(name);
    const last = this.#answers.get(containerID);
    try {
      const facts = readEnvoy(await this.#ports('GET', port, envoyQuery));
      const controlPlane = last?.controlPlane ?? controlPlaneOf(await this.#ports('GET', port, '/server_info'));
      const answer = { ...facts, isReady: facts.isReady || last?.isReady === true, controlPlane, atMs: this.#nowMs() };
      this.#answers.set(containerID, answer);
      return answer;
    } catch (error) {
      // The kubelet has asked it a moment ago, so it answers: only the way to it fails.
      const isServing = ready === true;
      if (error instanceof TransientError && (last !== undefined || !isServing))
        return last && { ...last, silentMs: this.#nowMs() - last.atMs };
      throw error;
    }
  }
}

const isSilent = ({ silentMs }: ProxyFacts): boolean => silentMs !== undefined;

interface Answer extends EnvoyFacts {
  readonly controlPlane: string | undefined;
  readonly atMs: number;
  readonly silentMs?: number;
}

/** Reasons of the kubelet for a container that starts normally. */
const usualReasons: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);

function problemOf(status: ContainerStatus | undefined): string | undefined {
  const { reason, message } = status?.state?.waiting ?? {};
  if (reason === undefined || usualReasons.has(reason)) return undefined;
  return message === undefined ? reason : `${reason}: ${message}`;
}
