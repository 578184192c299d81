// Pods of StatefulSets and DaemonSets that are deleted and have no successor yet. These controllers create the successor only when the old pod is gone.
// Until then, a failed move must stay in the Mesh, so that Krispr gives the successor the old revision.
import { injectionStatusKey, limitName, ownerOf, proxyRevision, revisionBeforeMove } from '../../workload/index.ts';
import { type IndexedObject, type Replicas, replicasLike } from './pod-index.ts';

/** From the end of a pod's containers. After that time, the workload was probably scaled down or deleted. */
const successorMs = 60_000;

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
    const place = placeOf(metadata);
    if (place === undefined) return;
    this.#ended.delete(place);
    const revision = deletionTimestamp && oldRevision(metadata);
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
    // A key that is set again would keep its position.
    this.#ended.delete(pod.place);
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

/**
 * What a pod has in common with its successor. Undefined for other kinds, which do not wait until the old pod is gone.
 * The successor of a DaemonSet's pod has another name. So any pod with the old revision counts, because it keeps the failure too.
 */
function placeOf(metadata: IndexedObject['metadata']): string | undefined {
  const { kind, name } = ownerOf({ metadata }) ?? {};
  if (kind === 'StatefulSet') return `${metadata.namespace}/${metadata.name}`;
  return kind === 'DaemonSet' ? `${metadata.namespace}/${name}/${limitName(oldRevision(metadata))}` : undefined;
}

function oldRevision(metadata: IndexedObject['metadata']): string | undefined {
  return revisionBeforeMove(metadata) || proxyRevision(metadata);
}
