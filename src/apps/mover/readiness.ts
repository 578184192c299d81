// Watches whether pods stay ready with their new proxy.
import { type HandoverFacts, isPodReady, type Pod, recoveryMs } from '../../core/sidecar/handover/index.ts';
import type { MoveContext, PodMove } from './move-context.ts';

/** A pod that gets unready this often while only the bridge serves would sooner or later pass its trial by chance. */
const mostLapses = 3;
/** How long the kubelet may need to report that a pod is ready. */
const readyReportMs = 5000;

/** The readiness of one pod during its move. The way back never fails because of it, and waits for it only at the end. */
export class Readiness {
  readonly #context: MoveContext;
  readonly #move: PodMove;
  #wasReady: boolean | undefined;
  #missingSinceMs: number | undefined;
  #lapses = 0;
  #isFailing = false;

  constructor(context: MoveContext, move: PodMove) {
    this.#context = context;
    this.#move = move;
  }

  /** Whether the pod was not ready with the new proxy when it was last seen. */
  get isFailing(): boolean {
    return this.#isFailing;
  }

  observe(pod: Pod, { own, bridges }: Pick<HandoverFacts, 'own' | 'bridges'>): HandoverFacts['readiness'] {
    const { gate, nowMs, policy, proven } = this.#context;
    const { isRescue = false } = this.#move;
    // Only the way back can begin with a pod that is not ready. A published pod was ready when an earlier call began.
    this.#wasReady ??= !isRescue || isPodReady(pod) || gate.publishes(pod.metadata.name);
    const isMissing = this.#wasReady && own.isReady && (own.isNew || !isRescue) && !isPodReady(pod);
    const isOnBridge =
      !own.isNew && own.isPending !== true && [own, ...bridges].every((each) => each.isNew || !each.isOpen);
    if (isMissing && isOnBridge && this.#missingSinceMs === undefined) this.#lapses++;
    this.#missingSinceMs = isMissing ? (this.#missingSinceMs ?? nowMs()) : undefined;
    const missingMs = nowMs() - (this.#missingSinceMs ?? nowMs());
    // Each restart makes the pod unready for a moment.
    const isLate = own.isNew && missingMs > recoveryMs(pod) + readyReportMs;
    // A Job's pod is also not ready when its application has succeeded.
    this.#isFailing = isMissing && (isOnBridge || isLate) && pod.spec.restartPolicy !== 'Never';
    if (this.#isFailing) proven.forgetTrial(pod, this.#move);
    if (!isMissing) return undefined;
    if (isOnBridge && this.#lapses >= mostLapses) return 'lost';
    if (missingMs < policy.startMs + recoveryMs(pod)) return 'missing';
    return isRescue ? undefined : 'lost';
  }
}
