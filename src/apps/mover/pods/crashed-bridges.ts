// Finds pods that no proxy serves, because their bridge has crashed. The watch reports each change of a pod, but only its metadata.
// A tenant can delay that watch. While it is behind, all pods with a bridge are read in turn.
import type { IndexedObject } from '../../../core/progress/moves/index.ts';
import { hasLostBridge, type Pod } from '../../../core/sidecar/handover/index.ts';
import { TransientError } from '../../../core/std/errors.ts';
import { inTurns } from '../../../core/std/in-turns.ts';
import { moverKey } from '../../../core/workload/index.ts';
import type { Cluster } from '../../../ports/cluster.ts';
import { sendTo } from '../pod-client.ts';

/** Each call reads up to this number of changed pods. While the watch is behind, it reads the same number of other pods too. */
const readsAtOnce = 20;

type BridgedPod = Pick<IndexedObject['metadata'], 'uid' | 'namespace' | 'name'>;

export class CrashedBridges {
  /** The pods with a bridge, by uid. */
  readonly #all = new Map<string, BridgedPod>();
  /** Those that have changed since they were read. */
  readonly #changed = new Map<string, BridgedPod>();
  readonly #crashed = new Set<string>();
  readonly #isBehind: () => boolean;

  constructor(isBehind = () => false) {
    this.#isBehind = isBehind;
  }

  put({ metadata: { uid, namespace, name, annotations } }: IndexedObject): void {
    if (annotations?.[moverKey] === undefined) return this.remove(uid);
    for (const each of [this.#all, this.#changed]) each.set(uid, { uid, namespace, name });
  }

  remove(uid: string): void {
    for (const each of [this.#all, this.#changed, this.#crashed]) each.delete(uid);
  }

  /** Returns the uids of the pods. */
  async read(cluster: Cluster): Promise<ReadonlySet<string>> {
    const changed = firstInTurn(this.#changed);
    const others = this.#isBehind() ? firstInTurn(this.#all).filter(({ uid }) => !this.#changed.has(uid)) : [];
    await Promise.all([...changed, ...others].map((pod) => this.#read(cluster, pod)));
    return this.#crashed;
  }

  async #read(cluster: Cluster, known: BridgedPod): Promise<void> {
    const { uid, namespace, name } = known;
    const path = `/api/v1/namespaces/${namespace}/pods/${name}`;
    this.#changed.delete(uid);
    // It goes to the end of the queue.
    this.#all.delete(uid);
    this.#all.set(uid, known);
    try {
      const pod = await sendTo<Pod>(cluster, { method: 'GET', path });
      if (pod?.metadata.uid === uid && hasLostBridge(pod)) this.#crashed.add(uid);
      else this.#crashed.delete(uid);
    } catch (error) {
      // Without the right to read the pod, the mover cannot move it either.
      if (error instanceof TransientError && this.#all.has(uid)) this.#changed.set(uid, known);
    }
  }
}

/** Namespaces take turns, because a tenant can annotate and change any number of its pods. */
function firstInTurn(pods: ReadonlyMap<string, BridgedPod>): readonly BridgedPod[] {
  return inTurns(pods.values(), ({ namespace }) => namespace).slice(0, readsAtOnce);
}
