// Pods of StatefulSets that are deleted and have no successor yet. A StatefulSet creates it only when the old pod is gone.
// Until then, a failed move must stay in the Mesh, so that Krispr gives the successor the old revision.
import { injectionStatusKey, ownerOf, proxyRevision, revisionBeforeMove } from '../../workload/index.ts';
import { type IndexedObject, type Replicas, replicasLike } from './pod-index.ts';

/** From the end of a pod's containers. After that time, the StatefulSet was probably scaled down or deleted. */
const successorMs = 60_000;

/** A place is namespace/name of a pod, which its successor has too. */
export class Vacancies {
  /** By uid. */
  readonly #terminating = new Map<string, { readonly place: string; readonly group: Replicas }>();
  /** By place, the oldest first. */
  readonly #ended = new Map<string, { readonly untilMs: number; readonly group: Replicas }>();
  readonly #nowMs: () => number;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  put({ metadata }: IndexedObject): void {
    const { namespace, name, uid, deletionTimestamp, ownerReferences = [] } = metadata;
    const place = `${namespace}/${name}`;
    this.#ended.delete(place);
    if (deletionTimestamp === undefined || ownerOf({ metadata })?.kind !== 'StatefulSet') return;
    const revision = revisionBeforeMove(metadata) || proxyRevision(metadata);
    if (revision === undefined || metadata.annotations?.[injectionStatusKey] === undefined) return;
    const annotations = { [injectionStatusKey]: JSON.stringify({ revision }) };
    const group = replicasLike({ namespace, name, uid, ownerReferences, annotations }, revision);
    this.#terminating.set(uid, { place, group });
  }

  remove(uid: string): void {
    const pod = this.#terminating.get(uid);
    if (pod === undefined) return;
    this.#terminating.delete(uid);
    this.#forgetOld();
    this.#ended.set(pod.place, { untilMs: this.#nowMs() + successorMs, group: pod.group });
  }

  /** They have no pods, so nothing moves. */
  groups(): readonly Replicas[] {
    this.#forgetOld();
    return [...this.#terminating.values(), ...this.#ended.values()].map(({ group }) => group);
  }

  #forgetOld(): void {
    for (const [place, { untilMs }] of this.#ended) {
      if (untilMs > this.#nowMs()) return;
      this.#ended.delete(place);
    }
  }
}
