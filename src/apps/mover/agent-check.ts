// Checks that the agent of a bridge answers. Once the pod's own proxy is closed, the kubelet's probes of it go to that agent.
// Istio's agent keeps running if another socket has its status port, and its Envoy gets ready.
import { bridgePorts, type Pod, type ProxyFacts, usualPolicy } from '../../core/sidecar/handover/index.ts';
import { isUnanswered, TransientError } from '../../core/std/errors.ts';
import { withDefect } from './defect-check.ts';
import type { PodPorts } from './observe.ts';
import { mostAttempts } from './pod-client.ts';

export class AgentCheck {
  readonly #ports: PodPorts;
  /** The failed requests since the last answer, by the name of the bridge. */
  readonly #failures = new Map<string, number>();
  readonly #defects = new Map<string, string>();

  constructor(ports: PodPorts) {
    this.#ports = ports;
  }

  /** @throws TransientError if the request has to be repeated */
  async check(pod: Pod, bridge: ProxyFacts, own: ProxyFacts): Promise<ProxyFacts> {
    const container = pod.spec.ephemeralContainers?.find(({ name }) => name === bridge.name);
    if (container !== undefined && this.#mustAsk(bridge, own)) await this.#ask(bridge, bridgePorts(container).status);
    return withDefect(bridge, this.#defects.get(bridge.name));
  }

  /** It asks until the first answer, and again while the kubelet's probes of the closed proxy fail. An open proxy that is not ready restarts anyway. */
  #mustAsk({ name, isNew, isOpen, isReady, silentMs }: ProxyFacts, own: ProxyFacts): boolean {
    if (!isNew || !isOpen || !isReady || silentMs !== undefined || this.#defects.has(name)) return false;
    if (own.isNew || own.isPending === true) return false;
    return own.isReady ? this.#failures.get(name) !== 0 : !own.isOpen;
  }

  async #ask({ name, readyMs }: ProxyFacts, port: number): Promise<void> {
    try {
      await this.#ports('GET', port, '/healthz/ready');
      this.#failures.set(name, 0);
    } catch (error) {
      if (!(error instanceof TransientError)) throw error;
      const failures = (this.#failures.get(name) ?? 0) + 1;
      this.#failures.set(name, failures);
      // An agent can get ready a moment after its Envoy.
      if (failures < mostAttempts || (!isUnanswered(error) && readyMs < usualPolicy.proofMs)) throw error;
      this.#defects.set(name, defectOf(error, name, port));
    }
  }
}

function defectOf(error: TransientError, container: string, port: number): string {
  return error.httpStatus === undefined
    ? `the agent of the new proxy does not answer on port ${port}. An outgoing connection can take that port if net.ipv4.ip_local_port_range includes it; then try again`
    : `the agent of the new proxy is not ready; the log of the container ${container} says why`;
}
