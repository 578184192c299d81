// Checks that the agent of a bridge answers. Once the pod's own proxy is closed, the kubelet's probes of it go to that agent.
// A ready Envoy does not prove that, because Istio's agent keeps running if it cannot open its status port.
import { bridgePorts, type HandoverFacts, type Pod, type ProxyFacts } from '../../core/sidecar/handover/index.ts';
import { TransientError } from '../../core/std/errors.ts';
import { withDefect } from './defect-check.ts';
import type { PodMove } from './move-context.ts';
import type { PodPorts } from './observe.ts';
import { mostAttempts } from './pod-client.ts';

type PodProxies = Pick<HandoverFacts, 'own' | 'bridges'>;

/** An agent can get ready later than its Envoy, for example while it waits for its DNS table. */
const longestLagMs = 30_000;

export class AgentCheck {
  readonly #ports: PodPorts;
  readonly #isRescue: boolean;
  /** The requests that have failed in a row, by the name of the bridge. */
  readonly #failures = new Map<string, number>();
  readonly #defects = new Map<string, string>();

  constructor(ports: PodPorts, { isRescue = false }: PodMove) {
    this.#ports = ports;
    this.#isRescue = isRescue;
  }

  get hasFailed(): boolean {
    return this.#defects.size > 0;
  }

  /**
   * An upgrade does not use a bridge whose agent fails. A rescue does, and stops waiting for connections when the kubelet's probes fail too.
   * @throws TransientError if the request has to be repeated
   */
  async check(pod: Pod, { own, bridges }: PodProxies): Promise<PodProxies> {
    const checked = await Promise.all(bridges.map((each) => this.#checkBridge(pod, each, own)));
    if (!this.#isRescue) return { own, bridges: checked };
    return { own: this.hasFailed && areProbesFailing(own) ? { ...own, isServing: false } : own, bridges };
  }

  async #checkBridge(pod: Pod, bridge: ProxyFacts, own: ProxyFacts): Promise<ProxyFacts> {
    const { name } = bridge;
    const { status: port } = bridgePorts(pod.spec.ephemeralContainers?.find((each) => each.name === name) ?? { name });
    if (!this.#mustAsk(bridge, own)) return withDefect(bridge, this.#defects.get(name));
    const error = await this.#ports('GET', port, '/healthz/ready').then(() => undefined, onlyTransient);
    const failures = error === undefined ? 0 : (this.#failures.get(name) ?? 0) + 1;
    this.#failures.set(name, failures);
    this.#defects.delete(name);
    if (error === undefined) return bridge;
    const hasAnswered = error.httpStatus !== undefined;
    if (hasAnswered && bridge.readyMs < longestLagMs) return { ...bridge, isReady: false, isServing: true };
    if (failures < mostAttempts) throw error;
    this.#defects.set(name, hasAnswered ? notReadyDefect(name) : unansweredDefect(port));
    return withDefect(bridge, this.#defects.get(name));
  }

  #mustAsk({ name, isNew, isOpen, isReady, silentMs }: ProxyFacts, own: ProxyFacts): boolean {
    if (!isNew || !isOpen || !isReady || silentMs !== undefined || own.isNew || own.isPending === true) return false;
    const isNeeded = own.isOpen || areProbesFailing(own);
    // A rescue keeps its bridge, so it has to notice when the agent answers again.
    return this.#isRescue ? isNeeded || this.#failures.get(name) !== 0 : isNeeded && !this.#defects.has(name);
  }
}

function areProbesFailing(own: ProxyFacts): boolean {
  return !own.isOpen && !own.isReady;
}

function onlyTransient(error: unknown): TransientError {
  if (error instanceof TransientError) return error;
  throw error;
}

function notReadyDefect(container: string): string {
  return `the agent of the new proxy is not ready; the log of the container ${container} says why`;
}

function unansweredDefect(port: number): string {
  return `the agent of the new proxy does not answer on port ${port}. It hangs, or another socket has that port. If the next move fails too, replace the pod`;
}
