// Limits how many proxies of a node start at the same time. A start takes much CPU time, and an ephemeral container has the smallest share of
// it, so bridges would serve slowly beside many starts.
import { hasLostBridge, type Pod, type Step } from '../../core/sidecar/handover/index.ts';

const startsPerNode = 2;
/** A proxy that is not ready after this time waits for something else than the CPU. */
const startMs = 20_000;

interface Start {
  readonly namespace: string;
  readonly isRescue?: boolean;
  readonly nowMs: number;
}

export class StartLimit {
  /** The starting proxies, by the uid of their pod. */
  readonly #starting = new Map<string, Start & { readonly nodeName: string }>();

  /** Call it before each step of a pod that is not `wait`. Returns what the step has to wait for; undefined if it may begin. */
  begin({ kind }: Step, pod: Pod, { namespace, isRescue, nowMs }: Start): string | undefined {
    const [uid, nodeName] = [pod.metadata.uid ?? pod.metadata.name, pod.spec.nodeName ?? ''];
    this.end(uid); // a handover waits until the proxy that it has started is ready
    if (kind !== 'start-bridge' && kind !== 'restart') return undefined;
    const others = [...this.#starting.values()].filter(
      (each) => each.nodeName === nodeName && nowMs - each.nowMs < startMs,
    );
    // The pods of one team must not delay the way back or the repair of another.
    const hasPriority =
      (isRescue === true || hasLostBridge(pod)) && others.every((each) => each.namespace !== namespace);
    if (others.length >= (hasPriority ? 2 * startsPerNode : startsPerNode))
      return 'other proxies of the node have started';
    this.#starting.set(uid, { nodeName, namespace, nowMs });
    return undefined;
  }

  /** Call it at the end of a pod's move. */
  end(uid: string): void {
    this.#starting.delete(uid);
  }
}
