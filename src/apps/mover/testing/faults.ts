// What goes wrong in a simulated pod.
import type { Pod } from '../../../core/sidecar/handover/index.ts';

export interface Faults {
  /** When and how the pod ends, as that of a Job does. */
  readonly end?: { readonly atMs: number; readonly phase: string };
  /** When the bridge ends by itself. */
  readonly bridgeDiesAtMs?: number;
  /** When the pod's own proxy ends by itself and starts again. */
  readonly ownCrashesAtMs?: number;
  /** How long the kubelet needs to see a new image, and whether it reports that, as it does since 1.34. */
  readonly kubeletLag?: { readonly ms: number; readonly isReported: boolean };
  /** Connections of the application that do not end. */
  readonly active?: number;
  /** The application has idle connections, and uses one of them every 10 s until this time. */
  readonly pooledUntilMs?: number;
  /** Whether the network to a port of the pod fails. */
  readonly isCut?: (port: number, nowMs: number) => boolean;
  /** An image that cannot be pulled. */
  readonly missingImage?: string;
  /** What the kubelet reports for it. */
  readonly pullReason?: string;
  /** The control plane that the bridge reports. */
  readonly bridgeAddress?: string;
  /** The Envoy of the new control plane rejects its clusters. */
  readonly isRejected?: boolean;
  /** The Envoy of the new control plane gets ready, although it has rejected a listener. */
  readonly lacksListener?: boolean;
  /** The pod's own proxy does not get ready after a restart. */
  readonly isOwnBroken?: boolean;
  /** The pod's own proxy gets a request to drain after its first restart. */
  readonly isDrainLate?: boolean;
  /** The other pods of the namespace. With them, a Service selects the pod. */
  readonly others?: readonly Pod[];
  /** The application has a readiness probe with Kubernetes' defaults. */
  readonly hasProbe?: boolean;
  /** Whether the application fails its readiness probe. `image` is that of the pod's own proxy. */
  readonly isUnready?: (nowMs: number, image: string | undefined) => boolean;
}
