// Finds the controllers whose pods the API server rejects after Krispr has changed their label. No roll-out keeps the old pods then, so
// their workload would lose one pod after the other. Controllers report each rejection in an Event.
import { asObject, textAt } from '../../std/json.ts';

/** The field selector of these Events. */
export const failedCreations = 'reason=FailedCreate';

/** Not a quota or a webhook that is down: these end by themselves, and a hold must not wait for that. */
const lastingCause = / is invalid: |denied (?:the )?request|violates PodSecurity|(?:usage|ratio) per (?:Container|Pod)/;

/** The time from a review to the Event about its pod, at most. */
const eventDelayMs = 60_000;
/** Earlier Events can still be about pods with the new label, because a controller tries again within milliseconds. */
const settleMs = 2000;
const retryAfterMs = 600_000;
const maxControllers = 10_000;
/** Every client can send reviews with invented owners. */
const maxUidLength = 64;

interface Attempt {
  readonly revision: string;
  readonly isRejected: boolean;
  readonly sinceMs: number;
}

/** By the uid of a pod's controller. All times are those of the server's clock. */
export class Rejections {
  readonly #attempts = new Map<string, Attempt>();

  /** Krispr has given a pod this revision. */
  labelled(uid: string, revision: string, nowMs: number): void {
    if (uid.length > maxUidLength) return;
    this.#attempts.delete(uid);
    if (this.#attempts.size >= maxControllers) this.#attempts.delete(this.#attempts.keys().next().value as string);
    this.#attempts.set(uid, { revision, isRejected: false, sinceMs: nowMs });
  }

  /** Takes a new or changed Event of `failedCreations`. If pods fail with their own label too, the new one was not the cause. */
  failed(event: unknown, nowMs: number): void {
    const uid = textAt(asObject(asObject(event)['involvedObject']), 'uid') ?? '';
    const attempt = this.#attempts.get(uid);
    if (attempt === undefined || !lastingCause.test(textAt(asObject(event), 'message') ?? '')) return;
    const ageMs = nowMs - attempt.sinceMs;
    if (ageMs > (attempt.isRejected ? settleMs : eventDelayMs)) this.#attempts.delete(uid);
    else if (!attempt.isRejected) this.#attempts.set(uid, { ...attempt, isRejected: true, sinceMs: nowMs });
  }

  /** Whether a pod with this revision was rejected in the last ten minutes. */
  has(uid: string, revision: string, nowMs: number): boolean {
    const attempt = this.#attempts.get(uid);
    return attempt?.isRejected === true && attempt.revision === revision && nowMs - attempt.sinceMs < retryAfterMs;
  }
}
