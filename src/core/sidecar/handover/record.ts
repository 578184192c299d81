// The annotation in which a handover records what it changed about a pod. Any later call can continue or undo it, from any machine.
import { type JsonObject, objectAt, parseObject, textAt, textsAt, withoutUndefined } from '../../std/json.ts';
import { movedProxyKey, moverKey, revisionBeforeMove } from '../../workload/index.ts';
import { hasRunningBridge, type Pod, proxyName, proxyStatusOf, runningBridges } from './pod.ts';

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
    /** The Service of the CA, if it belongs to no revision. Commands that read only the metadata of pods need it. */
    readonly separateCa?: string;
  };
  /** What the pod's own proxy had when the unfinished move began. */
  readonly previous?: Destination;
  /** The ID of the only call that may continue the handover. It stays until the pod has one proxy again, also if the call is killed. */
  readonly call?: string;
  /** The unfinished move is a way back, a rollback or a hold. A mover that continues it cannot see that otherwise. */
  readonly isRescue?: true;
  /** The ID of a container of the pod's own proxy that has been drained. It has to restart before it is used again. */
  readonly drained?: string;
  /** When a call last announced a restart of the pod's own proxy. Other calls wait until the new proxy has settled. */
  readonly announcedMs?: number;
  /** When a handover last restarted the pod's own proxy. It is removed when the next container is drained. */
  readonly restartedMs?: number;
}

interface Annotated {
  readonly metadata: Pick<Pod['metadata'], 'annotations'>;
}

/** Undefined if the pod was never moved, or if the annotation is invalid: everyone who can change the pod can write it. */
export function recordOf({ metadata }: Annotated): MoveRecord | undefined {
  const data = parseObject(metadata.annotations?.[recordKey] ?? '') ?? {};
  const from = originIn(objectAt(data, 'from'));
  const [revision, image] = [textAt(data, 'revision'), textAt(data, 'image')];
  if (revision === undefined || image === undefined || from === undefined) return undefined;
  const { announcedMs, restartedMs } = data;
  return {
    revision,
    image,
    from,
    ...withoutUndefined({ call: textAt(data, 'call'), drained: textAt(data, 'drained'), previous: previousIn(data) }),
    ...(data['isRescue'] === true ? { isRescue: true } : {}),
    ...(typeof announcedMs === 'number' ? { announcedMs } : {}),
    ...(typeof restartedMs === 'number' ? { restartedMs } : {}),
  };
}

function originIn(from: JsonObject): MoveRecord['from'] | undefined {
  const keys = ['revision', 'image', 'address', 'label', 'separateCa'];
  const [revision, image, address, label, separateCa] = keys.map((key) => textAt(from, key));
  if (revision === undefined || image === undefined) return undefined;
  return { revision, image, ...withoutUndefined({ address, label, separateCa }) };
}

function previousIn(record: JsonObject): Destination | undefined {
  const { revision, image, address } = textsAt(record, 'previous');
  return revision === undefined || image === undefined || address === undefined
    ? undefined
    : { revision, image, address };
}

/** Whether a handover has closed the pod's own proxy, which therefore has to restart. */
export function isDrained(pod: Pod): boolean {
  const drained = recordOf(pod)?.drained;
  return drained !== undefined && drained === proxyStatusOf(pod)?.containerID;
}

/** Whether a call has ordered the restart of the pod's own proxy, and the old container still runs, for example during its preStop hook. */
export function isRestartPending(pod: Pod): boolean {
  return isDrained(pod) && recordOf(pod)?.restartedMs !== undefined;
}

/** The container whose proxy serves the pod. If its own proxy is closed, that is the first bridge, because a later one may not be ready. */
export function servingProxyName(pod: Pod): string {
  return (isDrained(pod) ? runningBridges(pod)[0]?.name : undefined) ?? proxyName;
}

/** Whether no proxy serves the pod: its own one is closed, and the kubelet does not restart a bridge. */
export function hasLostBridge(pod: Pod): boolean {
  return isDrained(pod) && !hasRunningBridge(pod);
}

/** Whether the running bridge belongs to a move to this proxy. Such a move starts no further bridge. */
export function hasBridgeTo(pod: Pod, to: Pick<Destination, 'revision' | 'image'>): boolean {
  const { revision, image } = recordOf(pod) ?? {};
  return hasRunningBridge(pod) && revision === to.revision && image === to.image;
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
  'wait for `fairway move`, or run it again if it has ended; if it warns that a second proxy stays, follow that hint';

/** What a pod that is moved looks like from outside: its image, its control plane and its label. */
export interface Destination {
  readonly revision: string;
  readonly image: string;
  /** The control plane's host and port. */
  readonly address: string;
}

/** The revision from which an unfinished call of `fairway move` takes the pod. */
export function leftRevision(pod: Annotated): string | undefined {
  return hasUnfinishedCall(pod) ? revisionBeforeMove(pod.metadata) : undefined;
}
