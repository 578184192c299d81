// The time limits of a handover.

export interface HandoverPolicy {
  /** The time in which a proxy must get ready. */
  readonly startMs: number;
  /** The time in which the kubelet must start a bridge, unless it reports a problem. It pulls one image at a time. */
  readonly pullMs: number;
  /** How much longer `startMs` may be for the pod's own proxy, because the kubelet first waits until the old container ends. */
  readonly graceMs: number;
  /** After this time the old container is asked to end at once, if it has no request. Otherwise that happens after `graceMs`. */
  readonly endMs: number;
  /** How long a new proxy must have been ready before the old one closes its ports. */
  readonly proofMs: number;
  /** How long the application must stay ready without the old proxy. Until then the pod can still get that one again. */
  readonly trialMs: number;
  /** How long the pod's own proxy must be ready after its restart before the bridge closes its ports and Services are restored. */
  readonly settleMs: number;
  /** How long the pod's own proxy must be ready before a bridge that was slow closes its ports. */
  readonly catchUpMs: number;
  /**
   * If no request begins for this time, all clients have reconnected to the other proxy. On a busy node, Envoy reads requests seconds after
   * they arrived.
   */
  readonly quietMs: number;
  /** How long a closed proxy waits for clients to reconnect. */
  readonly drainMs: number;
  /** How long a closed proxy keeps connections that do not end. */
  readonly connectionsMs: number;
}

export const usualPolicy: HandoverPolicy = {
  startMs: 60_000,
  pullMs: 300_000,
  graceMs: 30_000,
  endMs: 10_000,
  proofMs: 10_000,
  trialMs: 0,
  settleMs: 2000,
  catchUpMs: 15_000,
  quietMs: 3000,
  drainMs: 10_000,
  connectionsMs: 600_000,
};

/** With the usual policy, a move ends within this time, unless it waits for other pods. It can wait twice for long connections. */
export const longestMoveMs = 30 * 60_000;

/** A move waits at most this long for the end of a proxy, so that one pod cannot delay the others of its node for hours. */
export const longestGraceSeconds = 600;
