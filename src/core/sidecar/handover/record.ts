// The annotation in which a handover records what it changed about a pod. Any later call can continue or undo it, from any machine.
import { asList, objectAt, parseObject, textAt, withoutUndefined } from '../../std/json.ts';
import { injectedRevision, movedProxyKey, moverKey, revisionKey } from '../../workload/index.ts';
import { startKey, startValue } from './bridge.ts';
import { hasRunningBridge, type Pod, proxyOf, proxyStatusOf } from './pod.ts';

export const recordKey = movedProxyKey;

/** Read by Istio's agent when it starts. It wins over the environment of the container. */
export const addressKey = 'sidecar.istio.io/discoveryAddress';

export interface MoveRecord {
  readonly revision: string;
  readonly image: string;
  /** Before the first handover: what the injector added, and the values that the handover replaced. */
  readonly from: {
    readonly revision: string;
    readonly image: string;
    readonly address?: string;
    readonly label?: string;
  };
  /** The ID of the only call that may continue the handover. It stays until the pod has one proxy again, also if the call is killed. */
  readonly call?: string;
  /** The unfinished move is a way back, a rollback or a hold. A mover that continues it cannot see that otherwise. */
  readonly isRescue?: true;
  /** The ID of a container of the pod's own proxy that has been drained. It has to restart before it is used again. */
  readonly drained?: string;
  /** When handovers restarted the pod's own proxy; old times may be missing. */
  readonly restartsMs?: readonly number[];
}

interface Annotated {
  readonly metadata: Pick<Pod['metadata'], 'annotations'>;
}

/** Undefined if the pod was never moved, or if the annotation is invalid: everyone who can change the pod can write it. */
export function recordOf({ metadata }: Annotated): MoveRecord | undefined {
  const data = parseObject(metadata.annotations?.[recordKey] ?? '') ?? {};
  const from = objectAt(data, 'from');
  const [revision, image] = [textAt(data, 'revision'), textAt(data, 'image')];
  const [fromRevision, fromImage] = [textAt(from, 'revision'), textAt(from, 'image')];
  if (revision === undefined || image === undefined || fromRevision === undefined || fromImage === undefined)
    return undefined;
  const restarts = asList(data['restartsMs']).filter((time) => typeof time === 'number');
  return {
    revision,
    image,
    from: {
      revision: fromRevision,
      image: fromImage,
      ...withoutUndefined({ address: textAt(from, 'address'), label: textAt(from, 'label') }),
    },
    ...withoutUndefined({ call: textAt(data, 'call'), drained: textAt(data, 'drained') }),
    ...(data['isRescue'] === true ? { isRescue: true } : {}),
    ...(restarts.length === 0 ? {} : { restartsMs: restarts }),
  };
}

/** Whether a handover has closed the pod's own proxy, which therefore has to restart. */
export function isDrained(pod: Pod): boolean {
  const drained = recordOf(pod)?.drained;
  return drained !== undefined && drained === proxyStatusOf(pod)?.containerID;
}

/** Whether no proxy serves the pod: its own one is closed, and the kubelet does not restart a bridge. */
export function hasLostBridge(pod: Pod): boolean {
  return isDrained(pod) && !hasRunningBridge(pod);
}

/** Whether a pod gets the proxy that it was created with. */
export function isOriginal(record: MoveRecord | undefined, to: Pick<MoveRecord, 'revision' | 'image'>): boolean {
  return record !== undefined && record.from.revision === to.revision && record.from.image === to.image;
}

/** A move back to the original proxy removes the record when it ends. Until then, nothing names the revision that the pod leaves. */
export function isGoingBack(pod: Annotated): boolean {
  const record = recordOf(pod);
  return record !== undefined && isOriginal(record, record);
}

/** Whether `fairway move` has begun to move a pod and has not finished. It may still run, have been killed, or have left a bridge. */
export function hasUnfinishedCall({ metadata: { annotations = {} } }: Annotated): boolean {
  const record = annotations[moverKey] === undefined ? annotations[recordKey] : undefined;
  return record?.includes('"call"') === true && textAt(parseObject(record) ?? {}, 'call') !== undefined;
}

export const unfinishedCallHint =
  'wait for `fairway move`, or run it again if it has ended; if it reports that a second proxy stays, replace the pod';

/** What a pod that is moved looks like from outside: its image, its control plane and its label. */
export interface Destination {
  readonly revision: string;
  readonly image: string;
  /** The control plane's host and port. */
  readonly address: string;
}

export type Metadata = Readonly<Record<'labels' | 'annotations', Readonly<Record<string, string | null>>>>;

/** The labels and annotations of a pod whose bridge starts; null removes one. */
export function movedMetadata(
  pod: Pod,
  { revision, image, address }: Destination,
  call?: string,
  isRescue = false,
): Metadata {
  const { labels = {}, annotations = {} } = pod.metadata;
  const before = recordOf(pod);
  const from = before?.from ?? {
    revision: injectedRevision(pod.metadata) ?? '',
    image: proxyOf(pod)?.image ?? '',
    ...textIn(annotations, addressKey, 'address'),
    ...textIn(labels, revisionKey, 'label'),
  };
  const record = { ...before, revision, image, from, call, isRescue: isRescue || undefined };
  const isBack = revision === from.revision;
  return {
    labels: { [revisionKey]: isBack ? (from.label ?? null) : revision },
    annotations: {
      [addressKey]: isBack ? (from.address ?? null) : address,
      [recordKey]: JSON.stringify(record),
      [startKey]: startValue,
    },
  };
}

/**
 * What has to change at the end of a handover; undefined if nothing. A pod that is back on its first proxy needs no record. If the pod had the
 * destination's proxy all the time, its metadata still names that of an interrupted call.
 */
export function finishedMetadata(pod: Pod, destination: Destination): Metadata | undefined {
  const record = recordOf(pod);
  if (record === undefined) return undefined;
  const isBack = isOriginal(record, destination);
  const isSame = record.revision === destination.revision && record.image === destination.image;
  if (!isBack && isSame && record.call === undefined) return undefined;
  const { labels, annotations } = movedMetadata(pod, destination);
  return { labels, annotations: { ...annotations, [startKey]: null, ...(isBack ? { [recordKey]: null } : {}) } };
}

function textIn<K extends string>(
  map: Readonly<Record<string, string>>,
  key: string,
  as: K,
): Partial<Record<K, string>> {
  const value = map[key];
  return value === undefined ? {} : ({ [as]: value } as Record<K, string>);
}

/** The values of everything that a handover changes, to restore them after a failure. No bridge may start then. */
export function presentMetadata(pod: Pod): Metadata {
  const { labels = {}, annotations = {} } = pod.metadata;
  const { from, image, call } = recordOf(pod) ?? {};
  // An interrupted call has recorded a proxy that the pod does not have yet.
  const isAhead = from !== undefined && from.image !== image && from.image === proxyOf(pod)?.image;
  const [label = null, address = null, record = null] = isAhead
    ? [from.label, from.address]
    : [labels[revisionKey], annotations[addressKey], call === undefined ? annotations[recordKey] : withCall(pod)];
  return {
    labels: { [revisionKey]: label },
    annotations: { [addressKey]: address, [recordKey]: record, [startKey]: null },
  };
}

/** The metadata of the move that the pod records, with this call. Undefined if it records none. */
export function recordedMetadata(pod: Pod, call: string): Metadata | undefined {
  const record = recordOf(pod);
  if (record === undefined) return undefined;
  const address = pod.metadata.annotations?.[addressKey] ?? '';
  const { labels, annotations } = movedMetadata(pod, { ...record, address }, call, record.isRescue);
  return { labels, annotations: { ...annotations, [startKey]: null } };
}

/** The metadata to restore while the old proxy restarts. The record is not restored yet, because the pod still depends on its bridge. */
export function recoveringMetadata({
  labels,
  annotations: { [recordKey]: _record, ...annotations },
}: Metadata): Metadata {
  return { labels, annotations };
}

/** Takes a pod that has a record from the call that has moved it so far. */
export function claimedMetadata(pod: Pod, call: string): object {
  return { annotations: { [recordKey]: withCall(pod, call) } };
}

function withCall(pod: Pod, call?: string): string {
  return JSON.stringify({ ...recordOf(pod), call });
}

/** Records that this container of the pod's own proxy has to restart before it is used again. The bridge has started. */
export function drainedMetadata(pod: Pod): object {
  const record = { ...recordOf(pod), drained: proxyStatusOf(pod)?.containerID };
  return { annotations: { [recordKey]: JSON.stringify(record), [startKey]: null } };
}
