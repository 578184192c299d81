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

/** What the requests since the last successful one have shown. */
interface Failures {
  readonly count: number;
  readonly defect?: string | undefined;
  /** The agent gets no further requests, because each would delay the move until it times out. */
  readonly hangs?: boolean;
}

export type AgentVerdict = 'works' | 'failed' | 'unknown';

export class AgentCheck {
  readonly #ports: PodPorts;
  readonly #isRescue: boolean;
  /** By the name of the bridge. */
  readonly #failures = new Map<string, Failures>();
  #isStarting = false;
  #mayRetry = true;
  /** A proxy that an earlier call has closed counts as having been ready. */
  #wasOwnReady: boolean | undefined;

  constructor(ports: PodPorts, { isRescue = false }: PodMove) {
    this.#ports = ports;
    this.#isRescue = isRescue;
  }

  /**
   * `unknown` means that the caller should ask again after the next check. It has two causes:
   * - The agent is starting. That lasts at most `longestLagMs`.
   * - The agent has timed out. This call then allows one more request to it.
   */
  judge(): AgentVerdict {
    if (!this.#hasFailed()) return this.#isStarting ? 'unknown' : 'works';
    const hung = this.#mayRetry ? [...this.#failures].filter(([, { hangs }]) => hangs) : [];
    for (const [name, failures] of hung) this.#failures.set(name, { ...failures, hangs: false });
    this.#mayRetry = false;
    return hung.length > 0 ? 'unknown' : 'failed';
  }

  #hasFailed(): boolean {
    return [...this.#failures.values()].some(({ defect }) => defect !== undefined);
  }

  /**
   * An upgrade does not use a bridge whose agent fails. A rescue does, and stops waiting for connections when the kubelet's probes fail too.
   * @throws TransientError if the request has to be repeated
   */
  async check(pod: Pod, { own, bridges }: PodProxies): Promise<PodProxies> {
    this.#isStarting = false;
    this.#wasOwnReady ??= !own.isOpen;
    this.#wasOwnReady ||= own.isReady;
    const checked = await Promise.all(
      bridges.map(async (each) => {
        const facts = this.#mustAsk(each, own) ? await this.#ask(pod, each) : each;
        return withDefect(facts, this.#failures.get(each.name)?.defect);
      }),
    );
    if (!this.#isRescue) return { own, bridges: checked };
    if (!this.#hasFailed() || !areProbesFailing(own)) return { own, bridges };
    // Probes that passed earlier and fail now confirm that the agent is down. Another request would only prolong the outage.
    if (this.#wasOwnReady) this.#mayRetry = false;
    return { own: { ...own, isServing: false }, bridges };
  }

  async #ask(pod: Pod, bridge: ProxyFacts): Promise<ProxyFacts> {
    const { name } = bridge;
    const { status: port } = bridgePorts(pod.spec.ephemeralContainers?.find((each) => each.name === name) ?? { name });
    const error = await this.#ports('GET', port, '/healthz/ready').then(() => undefined, onlyTransient);
    const count = error === undefined ? 0 : (this.#failures.get(name)?.count ?? 0) + 1;
    this.#failures.set(name, { count });
    if (error === undefined) return bridge;
    const hasAnswered = error.httpStatus !== undefined;
    if (hasAnswered && bridge.readyMs < longestLagMs) {
      this.#isStarting = true;
      return { ...bridge, isReady: false, isServing: true };
    }
    if (count < mostAttempts) throw error;
    const defect = hasAnswered ? notReadyDefect(name) : unansweredDefect(port);
    this.#failures.set(name, { count, defect, hangs: error.hasTimedOut });
    return bridge;
  }

  #mustAsk({ name, isNew, isOpen, isReady, silentMs }: ProxyFacts, own: ProxyFacts): boolean {
    if (!isNew || !isOpen || !isReady || silentMs !== undefined || own.isNew || own.isPending === true) return false;
    const { count, defect, hangs = false } = this.#failures.get(name) ?? {};
    const isNeeded = own.isOpen || areProbesFailing(own);
    // A rescue keeps its bridge, so it has to notice when the agent answers again.
    return this.#isRescue ? !hangs && (isNeeded || count !== 0) : isNeeded && defect === undefined;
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
