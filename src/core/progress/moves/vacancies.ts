// Pods of StatefulSets that are deleted and have no successor yet. A StatefulSet creates it only when the old pod is gone.
// Until then, a failed move must stay in the Mesh, so that Krispr gives the successor the old revision.
import { injectionStatusKey, ownerOf, proxyRevision } from '../../workload/index.ts';
import { type IndexedObject, type Replicas, replicasLike } from './pod-index.ts';

/** From the end of a pod's containers. After that time, the StatefulSet was probably scaled down or deleted. */
const successorMs = 60_000;

export class Vacancies {
  /** By namespace/name of the pod, which its successor has too. */
  readonly #places = new Map<string, { readonly uid: string; readonly group: Replicas; untilMs: number }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  put({ metadata }: IndexedObject): void {
    if (ownerOf({ metadata })?.kind !== 'StatefulSet') return;
    const { namespace, name, uid, deletionTimestamp, ownerReferences = [] } = metadata;
    const revision = proxyRevision(metadata);
    this.#places.delete(`${namespace}/${name}`);
    if (deletionTimestamp === undefined || revision === undefined) return;
    const annotations = { [injectionStatusKey]: JSON.stringify({ revision }) };
    const group = replicasLike({ namespace, name, uid, ownerReferences, annotations }, revision);
    this.#places.set(`${namespace}/${name}`, { uid, group, untilMs: Number.POSITIVE_INFINITY });
  }

  remove(uid: string): void {
    const nowMs = this.#nowMs();
    for (const [key, place] of this.#places) {
      if (place.uid === uid) place.untilMs = nowMs + successorMs;
      if (place.untilMs <= nowMs) this.#places.delete(key);
    }
  }

  /** They have no pods, so nothing moves. */
  groups(): readonly Replicas[] {
    const nowMs = this.#nowMs();
    return [...this.#places.values()].flatMap(({ group, untilMs }) => (nowMs < untilMs ? group : []));
  }
}
