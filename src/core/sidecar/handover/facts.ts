// What is observed in a pod during a handover. The next step follows from it.
import type { ImageFacts } from './kubelet-lag.ts';

/** Only the pod's own proxy has `ImageFacts`. */
export interface ProxyFacts extends ImageFacts {
  /** The name of its container. */
  readonly name: string;
  /** Whether it has the destination's image and control plane, and was not drained before. */
  readonly isNew: boolean;
  /** Whether the pod's own proxy has restarted by itself during the move, with its old image and the new control plane. */
  readonly isMixed?: boolean;
  /** Whether a call has ordered the restart of the pod's own proxy, and the pod's status still shows the old container. */
  readonly isPending?: boolean;
  /** Whether a call has begun to close this container of the pod's own proxy, and has not ordered its restart. */
  readonly isClosing?: boolean;
  /** Whether Envoy has started and had its configuration since. */
  readonly isReady: boolean;
  /** Whether Envoy gets connections, also if it is not reported as ready. Default: `isReady`. */
  readonly isServing?: boolean;
  /** Whether Envoy has started without the configuration that it has rejected. */
  readonly hasRejected?: boolean;
  /** Whether Envoy's workers have lagged, so that connections may wait to be accepted. */
  readonly wasSlow?: boolean;
  /** Whether Envoy got the request `/healthcheck/fail`, which the step `drain` can send. */
  readonly isDraining?: boolean;
  /** Why it must not replace the other proxy although it got ready. A bridge then counts as having rejected its configuration. */
  readonly defect?: string;
  /** How long it has been ready. */
  readonly readyMs: number;
  /** Whether Envoy accepts connections, or will when it has started. */
  readonly isOpen: boolean;
  /** Requests, and connections that are not HTTP; known when the proxy is closed. */
  readonly active: number;
  /** Its list of requests could not be read, so `active` is a guess. */
  readonly isUnread?: boolean;
  /** How long no request has begun; known when the proxy is closed. */
  readonly quietMs: number;
  /** Whether it may still have responses in its buffers; known when the proxy is closed. */
  readonly isSending?: boolean;
  /** How long Envoy has not answered; undefined if it answers. The other facts are from its last answer. */
  readonly silentMs?: number | undefined;
  /** Whether the kubelet has not started its container, or has not reported that. */
  readonly isWaiting?: boolean;
  /** Why its container does not run; undefined while it starts or runs. */
  readonly problem?: string | undefined;
}

export interface HandoverFacts {
  /** The proxy that the injector added. */
  readonly own: ProxyFacts;
  /** The bridges that have not ended. */
  readonly bridges: readonly ProxyFacts[];
  /** Why the new proxy has failed in this call, for example because its bridge ended; undefined if it has not. */
  readonly failure?: string | undefined;
  /** Set while the pod's own proxy is ready and the pod is not. `missing`: the move still waits for it. `lost`: the time is over. */
  readonly readiness?: 'missing' | 'lost' | undefined;
  /** How long ago the last gap in the observations ended, for example an outage of the API server. Undefined if there was none. */
  readonly resumedMs?: number | undefined;
  /** How long the kubelet's report about failed pulls of bridges has not changed. Undefined if no pull has failed. */
  readonly failedPullMs?: number | undefined;
}

export const notReadyWithNew = 'the pod was not ready with the new proxy';

/** A failure that is visible only until the handover has closed the bridge. The caller has to remember it. */
export function passingFailure({ bridges, readiness }: HandoverFacts): string | undefined {
  if (readiness === 'lost') return notReadyWithNew;
  const { name, defect } = bridges.find(({ isNew, isOpen, hasRejected }) => isNew && isOpen && hasRejected) ?? {};
  if (defect !== undefined) return defect;
  return (
    name &&
    `the new Envoy rejected its configuration, and may have lost some connections; the log of the container ${name} says why`
  );
}

/** After a failure, the new bridge is closed and can drain for minutes. A hold that was released meanwhile leaves the same state, so the message names both. */
export function earlierFailure({ own, bridges }: HandoverFacts): string | undefined {
  const ofMove = bridges.filter(({ isNew }) => isNew);
  const name = ofMove.some(({ isOpen }) => isOpen) ? undefined : ofMove.at(-1)?.name;
  if (name === undefined || !own.isOpen || !own.isReady || own.isNew) return undefined;
  return `the move had failed or was being undone when it was interrupted; see the log of the container ${name}`;
}

/** Why the pod's own proxy gets its old image again. */
export function restartFailure({ problem, isUnseen, isOutdated }: ProxyFacts): string {
  if (isUnseen === true || isOutdated === true)
    return 'the kubelet did not start the new image; check its connection to the API server';
  const cause = problem === undefined ? '' : ` (${problem})`;
  return `its own proxy did not get ready with the new image${cause}. Liveness probes may have restarted the application meanwhile`;
}
