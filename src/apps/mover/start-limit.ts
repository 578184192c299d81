// Limits how many proxies of a node start at the same time. A start takes much CPU time, and an ephemeral container has the smallest share of
// it, so bridges would serve slowly beside many starts.
import type { Pod, Step } from '../../core/sidecar/handover/index.ts';

const startsPerNode = 2;

export class StartLimit {
  /** The nodes of the starting proxies, by the uid of their pod. */
  readonly #starting = new Map<string, string>();

  /** Call it before each step of a pod that is not `wait`. Returns what the step has to wait for; undefined if it may begin. */
  begin({ kind }: Step, { metadata: { name, uid = name }, spec: { nodeName = '' } }: Pod): string | undefined {
    this.end(uid); // a handover waits until the proxy that it has started is ready
    if (kind !== 'start-bridge' && kind !== 'restart') return undefined;
    const others = [...this.#starting.values()].filter((node) => node === nodeName);
    if (others.length >= startsPerNode) return 'other proxies of the node have started';
    this.#starting.set(uid, nodeName);
    return undefined;
  }

  /** Call it at the end of a pod's move. */
  end(uid: string): void {
    this.#starting.delete(uid);
  }
}
