// Asks the Envoy of a pod about obstacles to a move that the pod's spec does not show.
import {
  acceptsHbone,
  type Destination,
  hasMemoryLimit,
  hasRunningBridge,
  idleTunnels,
  isDrained,
  isGateway,
  type MemoryUse,
  type Pod,
  proxyName,
  proxyStatusOf,
  readProxySize,
  tunnelQuery,
} from '../../core/sidecar/handover/index.ts';
import { isUnanswered, type Problem, TransientError, UsageError } from '../../core/std/errors.ts';
import { runsWasm } from '../shared/wasm-defects.ts';
import { adminPortOf, Observer } from './observe.ts';
import { mostAttempts, type PodClient } from './pod-client.ts';

export class ProxyQuestions {
  readonly #client: PodClient;
  readonly #pod: Pod;
  /** After a request without an answer, the proxy's obstacles are not known. */
  #unanswered: string | undefined;

  constructor(client: PodClient, pod: Pod) {
    this.#client = client;
    this.#pod = pod;
  }

  /** Why port forwarding does not reach a proxy that is ready, open and without a bridge. Undefined if it does, or for another proxy. */
  async readUnanswered(): Promise<string | undefined> {
    if (this.#mustAnswer) await this.#ask('/ready');
    return this.#unanswered;
  }

  /** A closed proxy need not answer, because nothing may delay the repair of a pod that has lost its bridge. */
  get #mustAnswer(): boolean {
    return proxyStatusOf(this.#pod)?.ready === true && !hasRunningBridge(this.#pod) && !isDrained(this.#pod);
  }

  /** Undefined if the pod has no memory limit. */
  async readSize(): Promise<MemoryUse | undefined> {
    if (!hasMemoryLimit(this.#pod)) return undefined;
    const size = readProxySize(await this.#ask('/memory'));
    return { ...size, runsWasm: await runsWasm(async (path, onLines) => onLines(await this.#ask(path))) };
  }

  /** A closed Envoy keeps its UDP sockets, and rejects new connections on them. A move that has begun is finished. */
  async readQuicObstacle(): Promise<string | undefined> {
    if (!isGateway(this.#pod) || hasRunningBridge(this.#pod) || isDrained(this.#pod)) return undefined;
    const hasQuic = /^udp_/m.test(await this.#ask('/listeners'));
    return hasQuic ? 'it serves HTTP/3, and would accept no such connections while its old proxy drains' : undefined;
  }

  async readTunnelWarnings(namespace: string): Promise<readonly Problem[]> {
    return acceptsHbone(this.#pod) ? idleTunnels(await this.#ask(tunnelQuery), namespace) : [];
  }

  /** Whether a proxy of the destination accepts connections, so that the move needs no further bridge. False if the proxies do not answer. */
  async isServing(destination: Destination): Promise<boolean> {
    const observer = new Observer(this.#client.request.bind(this.#client), destination, () => 0);
    try {
      const { own, bridges } = await observer.observe(this.#pod);
      return [own, ...bridges].some(({ isNew, isOpen, isReady }) => isNew && isOpen && isReady);
    } catch (error) {
      if (error instanceof TransientError) return false;
      throw error;
    }
  }

  /** Returns '' if the request fails. */
  async #ask(path: string, attempt = 1): Promise<string> {
    if (this.#unanswered !== undefined) return '';
    try {
      return await this.#client.request('GET', adminPortOf(proxyName), path);
    } catch (error) {
      if (!(error instanceof UsageError || error instanceof TransientError)) throw error;
      if (!isUnanswered(error) || !this.#mustAnswer) return '';
      if (attempt < mostAttempts) return await this.#ask(path, attempt + 1);
      this.#unanswered = error.message;
      return '';
    }
  }
}
