// The running pods with a proxy, in little memory: replicas differ only in their names, so they share all other metadata.
import { startKey } from '../../sidecar/handover/index.ts';
import { parseObject, textAt } from '../../std/json.ts';
import {
  type Controller,
  gatewayNameKey,
  injectedRevision,
  injectionStatusKey,
  injectKey,
  type Labels,
  limitName,
  managedGatewayKey,
  movedProxyKey,
  moverKey,
  ownerOf,
  pinnedImageOf,
  proxyRevision,
  replacedKey,
  revisionBeforeMove,
  revisionKey,
  revisionName,
} from '../../workload/index.ts';

export interface IndexedObject {
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly uid: string;
    readonly deletionTimestamp?: string;
    readonly labels?: Labels;
    readonly annotations?: Labels;
    readonly ownerReferences?: readonly (Controller & { readonly controller?: boolean })[];
  };
}

export interface Replicas {
  /** What `proxyRevision`, `injectedRevision` and `topControllers` read. */
  readonly metadata: Omit<IndexedObject['metadata'], 'name' | 'uid'>;
  /** Of their proxies. */
  readonly revision: string;
  /** By uid. */
  readonly names: Map<string, string>;
}

export class PodIndex {
  /** By their metadata as JSON. */
  readonly #groups = new Map<string, Replicas>();
  readonly #groupOfUid = new Map<string, Replicas>();

  put({ metadata }: IndexedObject): void {
    this.remove(metadata.uid);
    const revision = proxyRevision(metadata);
    if (revision === undefined) return;
    const empty = replicasLike(metadata, revision);
    const key = JSON.stringify(empty.metadata);
    const group = this.#groups.get(key) ?? empty;
    group.names.set(metadata.uid, metadata.name);
    this.#groups.set(key, group);
    this.#groupOfUid.set(metadata.uid, group);
  }

  remove(uid: string): void {
    const group = this.#groupOfUid.get(uid);
    this.#groupOfUid.delete(uid);
    group?.names.delete(uid);
    if (group?.names.size === 0) this.#groups.delete(JSON.stringify(group.metadata));
  }

  groups(): Iterable<Replicas> {
    return this.#groups.values();
  }

  *pods(): Iterable<IndexedObject> {
    for (const { metadata, names } of this.#groups.values())
      for (const [uid, name] of names) yield { metadata: { uid, name, ...metadata } };
  }
}

/** A group without pods. */
export function replicasLike(metadata: IndexedObject['metadata'], revision: string): Replicas {
  return {
    metadata: sharedMetadata(metadata, revision),
    revision: limitName(revisionName(revision)),
    names: new Map(),
  };
}

function sharedMetadata(metadata: IndexedObject['metadata'], revision: string): Replicas['metadata'] {
  const { namespace, deletionTimestamp } = metadata;
  const [owner, injected] = [ownerOf({ metadata }), injectedRevision(metadata)];
  const annotations = pick(metadata.annotations, [revisionKey, injectKey, moverKey, startKey]);
  const record = metadata.annotations?.[replacedKey];
  if (record !== undefined) annotations[replacedKey] = shortRecord(record);
  if (injected !== undefined)
    annotations[injectionStatusKey] = JSON.stringify({ revision: injected.slice(0, longest) });
  const image = pinnedImageOf({ metadata });
  if (image !== undefined) annotations['sidecar.istio.io/proxyImage'] = image;
  const left = revisionBeforeMove(metadata)?.slice(0, longest);
  const call = left === undefined ? undefined : { call: 'any', previous: { revision: left } };
  if (injected !== revision || call !== undefined)
    annotations[movedProxyKey] = JSON.stringify({ revision: revision.slice(0, longest), ...call });
  return {
    namespace,
    labels: pick(metadata.labels, [revisionKey, injectKey, gatewayNameKey, managedGatewayKey]),
    annotations,
    ownerReferences: owner === undefined ? [] : [{ ...owner, name: owner.name ?? '', controller: true }],
    ...(deletionTimestamp === undefined ? {} : { deletionTimestamp }),
  };
}

/** Keeps the two fields that the schedule reads. `pick` would drop a long record, and the mover would not finish that replacement. */
function shortRecord(text: string): string {
  const record = parseObject(text) ?? {};
  const [deployment, to] = ['deployment', 'to'].map((key) => textAt(record, key)?.slice(0, longest));
  return JSON.stringify({ deployment, to });
}

/** An annotation can have 256 KiB. The others that Fairway and Istio write are shorter than this. */
const longest = 1000;

function pick(all: Labels | undefined, keys: readonly string[]): Record<string, string> {
  const picked: Record<string, string> = {};
  for (const key of keys) if (all?.[key] !== undefined && all[key].length <= longest) picked[key] = all[key];
  return picked;
}
