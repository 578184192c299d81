// The labels and annotations that a handover writes into its pod, and those that it restores after a failure.
import { withoutUndefined } from '../../std/json.ts';
import { injectedRevision, revisionKey } from '../../workload/index.ts';
import { startKey, startValue } from './bridge.ts';
import { separateCaOf } from './ca-service.ts';
import { destinationOf } from './destination.ts';
import { type Pod, proxyOf, proxyStatusOf } from './pod.ts';
import { addressKey, type Destination, isDrained, isOriginal, type MoveRecord, recordKey, recordOf } from './record.ts';

export type Metadata = Readonly<Record<'labels' | 'annotations', Readonly<Record<string, string | null>>>>;

/** The labels and annotations of a pod whose bridge starts; null removes one. */
export function movedMetadata(
  pod: Pod,
  { revision, image, address }: Destination,
  call?: string,
  isRescue = false,
): Metadata {
  const before = recordOf(pod);
  const from = before?.from ?? originOf(pod);
  const previous = call === undefined ? undefined : (unchangedProxy(pod) ?? recordedProxy(pod, before ?? from));
  const record = { ...before, revision, image, from, previous, call, isRescue: isRescue || undefined };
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

/** The metadata for a call that uses the bridge of an earlier one. Undefined if the pod has it already. */
export function adoptedMetadata(pod: Pod, to: Destination, call: string, isRescue?: boolean): Metadata | undefined {
  const { revision, image } = recordOf(pod) ?? to;
  const { labels, annotations } = movedMetadata(pod, to, call, isRescue);
  // The step `recover` restores the old address, and keeps the record.
  const hasAddress = (pod.metadata.annotations?.[addressKey] ?? null) === annotations[addressKey];
  if (revision === to.revision && image === to.image && hasAddress) return undefined;
  return { labels, annotations: { ...annotations, [startKey]: null } };
}

function originOf(pod: Pod): MoveRecord['from'] {
  const { labels = {}, annotations = {} } = pod.metadata;
  return {
    revision: injectedRevision(pod.metadata) ?? '',
    image: proxyOf(pod)?.image ?? '',
    ...withoutUndefined({
      address: annotations[addressKey],
      label: labels[revisionKey],
      separateCa: separateCaOf(pod),
    }),
  };
}

function recordedProxy({ metadata }: Pod, { revision, image }: Omit<Destination, 'address'>): Destination {
  return { revision, image, address: metadata.annotations?.[addressKey] ?? '' };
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

/** The values of everything that a handover changes, to restore them after a failure. No bridge may start then. */
export function presentMetadata(pod: Pod): Metadata {
  const { labels = {}, annotations = {} } = pod.metadata;
  const unchanged = unchangedProxy(pod);
  const record = recordOf(pod)?.call === undefined ? annotations[recordKey] : withCall(pod);
  return (
    (unchanged && finishedMetadata(pod, unchanged)) ?? {
      labels: { [revisionKey]: labels[revisionKey] ?? null },
      annotations: { [addressKey]: annotations[addressKey] ?? null, [recordKey]: record ?? null, [startKey]: null },
    }
  );
}

/** The pod's own proxy, if an interrupted call has recorded another one that the pod does not have yet. */
export function unchangedProxy(pod: Pod): Destination | undefined {
  const { previous, from, image } = recordOf(pod) ?? {};
  const own = proxyOf(pod)?.image;
  if (previous !== undefined && previous.image === own) return previous;
  return from !== undefined && from.image !== image && from.image === own ? { address: '', ...from } : undefined;
}

/**
 * Whether the pod's own proxy has its old image and the destination's address. It reads the address at each start.
 * @param controlPlane the address that its Envoy reports
 */
export function isMixedProxy(pod: Pod, destination: Destination, controlPlane: string | undefined): boolean {
  const old = unchangedProxy(pod);
  if (old === undefined || controlPlane !== destination.address || (proxyStatusOf(pod)?.restartCount ?? 0) === 0)
    return false;
  // Without the annotation, the proxy uses the address from its injector.
  const before = { ...old, address: old.address || destinationOf(pod)?.address };
  return (['revision', 'image', 'address'] as const).every((key) => before[key] !== destination[key]);
}

/** The metadata of the move that the pod records, with this call. Undefined if it records none. */
export function recordedMetadata(pod: Pod, call: string): Metadata | undefined {
  const record = recordOf(pod);
  if (record === undefined) return undefined;
  const { labels, annotations } = movedMetadata(pod, recordedProxy(pod, record), call, record.isRescue);
  // After the step `recover`, the pod may have no address.
  return { labels, annotations: { ...annotations, [addressKey]: annotations[addressKey] || null, [startKey]: null } };
}

/** The metadata to restore first after a failure. The record stays while the pod has a bridge. */
export function recoveringMetadata({
  labels,
  annotations: { [recordKey]: _record, ...annotations },
}: Metadata): Metadata {
  return { labels, annotations };
}

/** While the call continues, the annotation is only emptied. Without it and without a running bridge, the mover would take the pod over. */
export function forbiddingMetadata({ metadata }: Pod, call: 'continues' | 'ends'): object {
  const stays = call === 'continues' && metadata.annotations?.[startKey] !== undefined;
  return { annotations: { [startKey]: stays ? '' : null } };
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
  // If another container is drained now, the recorded restart is over.
  const restartedMs = isDrained(pod) ? recordOf(pod)?.restartedMs : undefined;
  const record = { ...recordOf(pod), restartedMs, drained: proxyStatusOf(pod)?.containerID };
  return { annotations: { [recordKey]: JSON.stringify(record), [startKey]: null } };
}
