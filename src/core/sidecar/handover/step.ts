// The steps of a handover, and when they began.
import type { HandoverPolicy } from './policy.ts';

export type Step =
  | { readonly kind: 'start-bridge' }
  /** From now on, a bridge that the kubelet begins to start ends at once. */
  | { readonly kind: 'forbid-start' }
  /** The pod's own proxy restarts with the destination's image. */
  | { readonly kind: 'restart' }
  /** It restarts with the image and the control plane that it had before. `recover-again` and `recover-late` are further attempts. */
  | { readonly kind: 'recover' | 'recover-again' | 'recover-late' }
  | { readonly kind: 'drain' | 'close' | 'end'; readonly proxy: string }
  /** `isLong`: that can take many minutes, so the mover's rollback of other pods does not wait for it. */
  | { readonly kind: 'wait'; readonly until: string; readonly isLong?: true }
  /** The pod has one proxy, and it is new. */
  | { readonly kind: 'done' }
  /** The bridge serves the pod until the pod is replaced or another call continues. */
  | { readonly kind: 'stays'; readonly because: string }
  /** The pod's own proxy serves as before. */
  | { readonly kind: 'failed'; readonly because: string }
  /**
   * The pod or its own proxy does not get ready, so other pods must not follow. `isFinal`: repeating the move would not help.
   * `keepsEarlier`: the bridge of an earlier move serves the pod. `isWaiting`: the kubelet can still start a bridge.
   * `hasArrived`: only that bridge is left, and the pod has its destination's proxy. Other pods may then follow.
   */
  | {
      readonly kind: 'stopped';
      readonly because: string;
      readonly isFinal?: true;
      readonly keepsEarlier?: true;
      readonly isWaiting?: true;
      readonly hasArrived?: true;
      readonly wasDeleted?: true;
    };

/**
 * Start times. The keys are those of `stepKey` and `trialMarks`, and `call` for the call itself.
 * `earlier-restart` is set if an earlier call has ordered a restart that was still pending.
 * `bridge-waits` is the last time when a new bridge had not started.
 */
export type Began = ReadonlyMap<string, number>;

export interface Clock {
  readonly began: Began;
  readonly policy: HandoverPolicy;
  readonly nowMs: number;
}

export function stepKey(step: Step): string {
  return 'proxy' in step ? `${step.kind} ${step.proxy}` : step.kind;
}

/** Whether less than `ms` have passed since a step. The steps of an earlier call count from the start of this one. */
export function isWithin(step: string, ms: number, { began, nowMs }: Clock): boolean {
  return nowMs - (began.get(step) ?? began.get('call') ?? nowMs) < ms;
}
